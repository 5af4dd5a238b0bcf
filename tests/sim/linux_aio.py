"""Linux AIO by its system calls, for which Python has no wrapper."""

import ctypes
import struct

libc = ctypes.CDLL(None, use_errno=True)
READ, WRITE, FSYNC, FDATASYNC = range(4)


def syscall(number, *arguments):
    result = libc.syscall(number, *(ctypes.c_long(it) if isinstance(it, int) else it for it in arguments))
    if result < 0:
        raise OSError(ctypes.get_errno(), "")
    return result


class Context:
    def __init__(self):
        self.id, self.buffers = ctypes.c_long(), []
        syscall(206, 8, ctypes.byref(self.id))

    def submit(self, kind, fd, data=b"", at=0, flags=0, bell=0):
        self.buffers.append(ctypes.create_string_buffer(data, len(data)))
        address = ctypes.addressof(self.buffers[-1]) if data else 0
        block = struct.pack("QIiHhIQQqQII", len(self.buffers) - 1, 0, flags, kind, 0, fd, address, len(data), at, 0, bool(bell), bell)
        block = ctypes.create_string_buffer(block)
        return syscall(209, self.id, 1, ctypes.byref(ctypes.c_long(ctypes.addressof(block))))

    def results(self, least=1, milliseconds=30_000):
        """Each with its buffer, in the order of the requests."""
        events = ctypes.create_string_buffer(8 * 32)
        count = syscall(208, self.id, least, 8, events, struct.pack("qq", *divmod(milliseconds * 10**6, 10**9)))
        return [(result, self.buffers[number].raw) for number, _, result, _ in sorted(struct.iter_unpack("QQqq", events[:32 * count]))]

    def perform(self, *request):
        self.submit(*request)
        return self.results()[0]

    def destroy(self):
        return syscall(207, self.id)
