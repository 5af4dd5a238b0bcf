#!/usr/bin/env python3
"""calls.py GROUP: makes system calls and prints their results. simulator_test.py runs it on the real
kernel and in the simulator, and the two outputs must be equal. It prints nothing that may differ
between two correct kernels, such as port numbers, buffer sizes or exact times."""

import ctypes
import errno
import fcntl
import mmap
import os
import resource
import select
import signal
import socket
import stat
import struct
import subprocess
import sys
import termios
import threading
import time

import linux_aio

libc = ctypes.CDLL(None, use_errno=True)
GROUPS = {}
HOME = "127.0.0.1"
EVERYTHING = select.POLLIN | select.POLLOUT | select.POLLRDHUP


def group(function):
    GROUPS[function.__name__] = function


def show(label, call, *arguments):
    try:
        result = call(*arguments)
    except OSError as error:
        result = errno.errorcode.get(error.errno, type(error).__name__)
    print(f"{label}: {result!r}", flush=True)


def raw(number, *arguments):
    result = libc.syscall(number, *(ctypes.c_long(a) if isinstance(a, int) else a for a in arguments))
    if result < 0:
        raise OSError(ctypes.get_errno(), "")
    return result


def events(file, wanted=0):
    """What poll says of it, once one of `wanted` has come."""
    if wanted:
        waiting = select.poll()
        waiting.register(file, wanted)
        waiting.poll(10_000)
    poll = select.poll()
    poll.register(file, EVERYTHING)
    found = sum(mask for _, mask in poll.poll(0))
    names = ("IN", "OUT", "ERR", "HUP", "RDHUP", "NVAL")
    return [name for name in names if found & getattr(select, "POLL" + name)]


def later(call, *arguments):
    thread = threading.Timer(0.05, call, arguments)
    thread.start()
    return thread


def lasts(seconds, call, *arguments):
    begin = time.monotonic()
    try:
        result = call(*arguments)
    except OSError as error:
        result = errno.errorcode[error.errno]
    return result, time.monotonic() - begin >= seconds


def unread(file):
    return struct.unpack("i", fcntl.ioctl(file, termios.FIONREAD, b"0000"))[0]


def tcp_pair():
    with socket.create_server((HOME, 0)) as listener:
        client = socket.create_connection(listener.getsockname())
        return client, listener.accept()[0]


def fill(send):
    try:
        while True:
            send(b"x" * 4096)
    except BlockingIOError:
        return "full"


@group
def pipes():
    reads, writes = os.pipe()
    show("empty", lambda: (events(reads), events(writes)))
    show("write", os.write, writes, b"abcdef")
    show("filled", lambda: (events(reads), unread(reads)))
    show("short read", os.read, reads, 2)
    buffers = [bytearray(1), bytearray(9)]
    show("readv", lambda: (os.readv(reads, buffers), buffers))
    show("wrong ends", os.read, writes, 1)
    show("wrong ends", os.write, reads, b"x")
    show("seek", os.lseek, reads, 0, 0)
    show("pread", os.pread, reads, 1, 0)
    show("fsync", os.fsync, writes)
    show("type", lambda: stat.S_ISFIFO(os.fstat(reads).st_mode))
    later(os.writev, writes, [b"la", b"te"])
    show("blocking read", os.read, reads, 9)
    os.set_blocking(writes, False)
    show("partial write", os.write, writes, bytes(100_000))
    show("full", lambda: (events(writes), fill(lambda data: os.write(writes, data))))
    os.close(writes)
    show("closed with data", events, reads)
    show("rest", lambda: len(os.read(reads, 100_000)))
    show("end", lambda: (os.read(reads, 1), events(reads)))
    reads, writes = os.pipe()
    writer = threading.Thread(target=show, args=("long write", os.write, writes, bytes(300_000)))
    writer.start()
    total = 0
    while total < 300_000:
        total += len(os.read(reads, 70_000))
    writer.join()
    os.close(reads)
    show("no reader", events, writes)
    show("no reader", os.write, writes, b"x")


@group
def descriptors():
    reads, writes = os.pipe()
    show("lowest numbers", lambda: (writes - reads, os.dup(reads) - reads))
    show("dup2", os.dup2, writes, 50)
    show("from 50", fcntl.fcntl, writes, fcntl.F_DUPFD, 50)
    show("close on exec", lambda: [fcntl.fcntl(fd, fcntl.F_GETFD) for fd in (writes, 50, 51)])
    os.set_blocking(50, False)
    show("shared flags", lambda: fcntl.fcntl(writes, fcntl.F_GETFL) & (os.O_NONBLOCK | os.O_ACCMODE))
    os.close(writes)
    os.close(51)
    show("a copy keeps it open", events, reads)
    os.dup2(os.open("/dev/null", os.O_WRONLY), 50)
    show("replaced by a file", lambda: (events(reads), os.write(50, b"x")))
    os.closerange(50, 60)
    show("closed", os.write, 50, b"x")
    show("closed", events, 50)
    show("closed", select.select, [50], [], [], 0)
    show("not a socket", raw, 51, reads, ctypes.create_string_buffer(16), ctypes.pointer(ctypes.c_int(16)))
    show("no terminal", os.isatty, reads)
    counter = os.eventfd(2, os.EFD_NONBLOCK | os.EFD_SEMAPHORE)
    for _ in range(3):
        show("semaphore", os.eventfd_read, counter)
    counter = os.eventfd(0)
    later(os.eventfd_write, counter, 7)
    show("eventfd", lambda: (os.eventfd_read(counter), events(counter)))
    show("too short", os.read, counter, 4)
    show("bad address", raw, 1, counter, 8, 8)


@group
def tcp():
    fresh = socket.socket()
    show("fresh", lambda: (events(fresh), fresh.getsockname()))
    show("fresh", fresh.getpeername)
    show("fresh", fresh.recv, 1)
    show("fresh", fresh.send, b"x")
    show("fresh", fresh.shutdown, socket.SHUT_RDWR)
    show("fresh", fresh.accept)
    client, server = tcp_pair()
    show("names", lambda: client.getpeername() == server.getsockname() != server.getpeername())
    show("again", client.connect, client.getpeername())
    show("sendmsg", client.sendmsg, [b"ab", b"cd"])
    show("arrived", lambda: (events(server, select.POLLIN), unread(server)))
    show("peek", server.recv, 3, socket.MSG_PEEK)
    later(client.send, b"ef")
    show("wait for all", server.recv, 6, socket.MSG_WAITALL)
    show("do not wait", server.recv, 1, socket.MSG_DONTWAIT)
    server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 60_000))
    show("timeout", lasts, 0.05, server.recv, 1)
    client.shutdown(socket.SHUT_WR)
    show("half closed", lambda: (events(server, select.POLLIN), server.recv(1), server.send(b"y")))
    show("half closed", lambda: (events(client, select.POLLIN), client.recv(1)))
    show("half closed", client.send, b"x")
    server.shutdown(socket.SHUT_WR)
    show("both closed", events, client, select.POLLIN)

    client, server = tcp_pair()
    client.setblocking(False)
    show("flow control", lambda: (fill(client.send), select.select([], [client], [], 0)[1]))
    server.close()
    show("closed with unread data", events, client, select.POLLIN)
    for _ in range(2):
        show("reset", client.recv, 1)
    show("reset", client.send, b"x")
    show("reset", client.getpeername)

    client, server = tcp_pair()
    server.close()
    show("after a close", lambda: (events(client, select.POLLIN), client.send(b"x")))
    show("after a close", events, client, select.POLLERR)
    show("after a close", client.send, b"x")

    client, server = tcp_pair()
    server.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    server.send(b"last")
    server.close()
    events(client, select.POLLERR)
    show("abort", client.recv, 9)
    show("abort", client.recv, 9)


@group
def connecting():
    listener = socket.create_server((HOME, 0))
    address = listener.getsockname()
    show("in use", socket.create_server, address)
    show("not ours", socket.socket().bind, ("192.0.2.1", 0))
    names = (socket.SO_TYPE, socket.SO_ACCEPTCONN, socket.SO_DOMAIN, socket.SO_PROTOCOL, socket.SO_REUSEADDR)
    show("options", lambda: [listener.getsockopt(socket.SOL_SOCKET, name) for name in names])
    listener.setblocking(False)
    show("nobody", lambda: (events(listener), listener.accept()))
    client = socket.socket()
    client.setblocking(False)
    show("connect", client.connect, address)
    show("connected", lambda: (events(client, select.POLLOUT), events(listener, select.POLLIN)))
    show("connected", client.connect, address)
    show("connected", client.connect, address)
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    show("option", client.getsockopt, socket.IPPROTO_TCP, socket.TCP_NODELAY)
    listener.close()
    show("never accepted", events, client, select.POLLIN)
    show("refused", socket.create_connection, address)
    client = socket.socket()
    client.setblocking(False)
    client.connect_ex(address)
    show("refused", events, client, select.POLLOUT)
    for _ in range(2):
        show("error", client.getsockopt, socket.SOL_SOCKET, socket.SO_ERROR)
    listener = socket.create_server((HOME, 0))
    later(listener.shutdown, socket.SHUT_RDWR)
    show("shutdown ends accept", listener.accept)


@group
def timeouts():
    fresh, names = socket.socket(), ("KEEPIDLE", "KEEPINTVL", "KEEPCNT", "SYNCNT", "USER_TIMEOUT")
    for name in names:
        option = getattr(socket, "TCP_" + name)
        show(name, fresh.setsockopt, socket.IPPROTO_TCP, option, -1)
        fresh.setsockopt(socket.IPPROTO_TCP, option, 5)
        show(name, fresh.getsockopt, socket.IPPROTO_TCP, option)
    client, server = tcp_pair()
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 300)
    client.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4096)
    show("nobody reads", lasts, 0.3, client.sendall, bytes(50_000_000))
    server.close()


@group
def udp():
    one, other = (socket.socket(type=socket.SOCK_DGRAM) for _ in range(2))
    one.bind((HOME, 0))
    address = one.getsockname()
    show("no address", other.send, b"x")
    show("too long", other.sendto, bytes(70_000), address)
    for datagram in (b"first", b"", b"third"):
        show("sendto", other.sendto, datagram, address)
    show("next size", lambda: (events(one, select.POLLIN), unread(one)))
    show("truncated", lambda: one.recvmsg(2)[:3])
    show("empty", one.recv, 9)
    show("sender", lambda: one.recvfrom(9) == (b"third", (HOME, other.getsockname()[1])))
    other.connect(address)
    show("connected", lambda: (other.getsockname()[0], other.getpeername() == address))
    one.close()
    other.send(b"x")
    show("refused", events, other, select.POLLERR)
    show("refused", other.recv, 1)


@group
def unix():
    show("missing", socket.socket(socket.AF_UNIX).connect, "s")
    listener = socket.socket(socket.AF_UNIX)
    listener.bind("s")
    show("file", lambda: (stat.S_ISSOCK(os.stat("s").st_mode), listener.getsockname()))
    show("in use", socket.socket(socket.AF_UNIX).bind, "s")
    show("not listening", socket.socket(socket.AF_UNIX).connect, "s")
    listener.listen()
    client = socket.socket(socket.AF_UNIX)
    client.connect(os.path.abspath("s"))
    client.send(b"early")
    server, name = listener.accept()
    show("accepted", lambda: (name, client.getpeername(), server.recv(9)))
    server.close()
    show("closed", lambda: (events(client), client.recv(1)))
    show("closed", client.send, b"x")
    listener.close()
    show("stale file", socket.socket(socket.AF_UNIX).connect, "s")
    one, other = (socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) for _ in range(2))
    one.bind("d")
    other.bind("")
    show("datagram", lambda: (other.sendto(b"abc", "d"), one.recvfrom(2) == (b"ab", other.getsockname())))
    show("unconnected", other.send, b"x")
    show("wrong type", socket.socket(socket.AF_UNIX).connect, "d")
    one.close()
    show("nobody", other.connect, "d")
    one, other = socket.socketpair(type=socket.SOCK_SEQPACKET)
    one.send(b"abc")
    one.send(b"def")
    show("packets", lambda: (other.recvmsg(2)[:3], other.recv(9)))


@group
def passing():
    one, other = socket.socketpair()
    reads, writes = os.pipe()
    file = os.open("file", os.O_RDWR | os.O_CREAT)
    one.send(b"a")
    show("sent", socket.send_fds, one, [b"bc"], [writes, file])
    one.send(b"d")
    os.close(writes)
    show("on its way", events, reads)
    text, fds, flags, _ = socket.recv_fds(other, 9, 2)
    show("received", lambda: (text, len(fds), flags, other.recv(9)))
    show("the same pipe", lambda: (os.write(fds[0], b"x"), os.read(reads, 9)))
    show("the same offset", lambda: (os.write(fds[1], b"xy"), os.lseek(file, 0, os.SEEK_CUR)))
    show("not open", socket.send_fds, one, [b"e"], [99])
    socket.send_fds(one, [b"f"], [fds[0]])
    os.close(fds[0])
    show("no room", lambda: (other.recvmsg(9)[:3], events(reads)))


@group
def epoll():
    reads, writes = os.pipe()
    with select.epoll() as poll, open("file", "w") as file:

        def ready():
            return [mask for _, mask in poll.poll(0)]

        show("a file", poll.register, file)
        show("missing", poll.modify, reads, select.EPOLLIN)
        show("itself", poll.register, poll)
        poll.register(reads, select.EPOLLIN)
        show("twice", poll.register, reads)
        show("timeout", lasts, 0.05, poll.poll, 0.05)
        later(os.write, writes, b"x")
        show("level", lambda: (len(poll.poll(10)), ready(), events(poll)))
        poll.modify(reads, select.EPOLLIN | select.EPOLLET)
        show("edge", lambda: (ready(), ready(), os.write(writes, b"x"), ready()))
        poll.modify(reads, select.EPOLLIN | select.EPOLLONESHOT)
        show("one shot", lambda: (ready(), os.write(writes, b"x"), ready()))
        poll.modify(reads, select.EPOLLIN)
        copy = os.dup(reads)
        os.close(reads)
        show("a copy keeps the watch", ready)
        os.close(copy)
        show("the last close ends it", ready)
        client, server = tcp_pair()
        poll.register(client, select.EPOLLIN | select.EPOLLOUT | select.EPOLLRDHUP | select.EPOLLET)
        show("socket", lambda: (ready(), ready()))
        server.close()
        show("socket", lambda: poll.poll(10)[0][1])
        show("select", lambda: [len(each) for each in select.select([client, file], [client], [client])])
        show("select", lasts, 0.05, select.select, [], [], [], 0.05)


@group
def futex():
    word, other = ctypes.c_int(1), ctypes.c_int(0)
    at, wait, wake, requeue, wait_bits, wake_bits, private = ctypes.byref(word), 0, 1, 4, 9, 10, 128
    show("changed", raw, 202, at, wait | private, 0, 0)
    show("timeout", lasts, 0.05, raw, 202, at, wait, 1, struct.pack("ll", 0, 50_000_000))
    show("bad timeout", raw, 202, at, wait, 1, struct.pack("ll", 0, -1))
    show("past deadline", raw, 202, at, wait_bits, 1, struct.pack("ll", 1, 0), 0, -1)
    show("no bits", raw, 202, at, wait_bits, 1, 0, 0, 0)
    show("unaligned", raw, 202, ctypes.byref(word, 1), wake, 1)
    show("nobody", raw, 202, at, wake, 1)

    def until_one(*arguments):
        while (count := raw(202, *arguments)) == 0:
            time.sleep(0.01)
        return count

    waiter = threading.Thread(target=raw, args=(202, at, wait_bits, 1, 0, 0, 2))
    waiter.start()
    show("requeue", until_one, at, requeue, 0, 1, ctypes.byref(other), 1)
    show("other bits", raw, 202, ctypes.byref(other), wake_bits, 1, 0, 0, 1)
    show("its bits", raw, 202, ctypes.byref(other), wake_bits, 1, 0, 0, 2)
    waiter.join()
    shared = ctypes.byref(ctypes.c_int.from_buffer(mmap.mmap(-1, 4096)))
    if (child := os.fork()) == 0:
        os._exit(raw(202, shared, wait, 0, 0))
    show("between processes", lambda: (until_one(shared, wake, 1), os.waitpid(child, 0)[1]))


@group
def clocks():
    for name in ("REALTIME", "MONOTONIC", "MONOTONIC_RAW", "BOOTTIME"):
        clock = getattr(time, "CLOCK_" + name)
        begin, bytes_read = time.clock_gettime(clock), ctypes.create_string_buffer(16)
        time.sleep(0.02)
        raw(228, clock, bytes_read)
        seconds, nanoseconds = struct.unpack("ll", bytes_read)
        print(name, begin + 0.019 < seconds + nanoseconds / 1e9 <= time.clock_gettime(clock) + 1e-6)
    show("no such clock", time.clock_gettime, 99)
    show("time", lambda: abs(raw(201, 0) - time.time()) < 2)
    show("nanosleep", lasts, 0.03, raw, 35, struct.pack("ll", 0, 30_000_000), 0)
    show("nanosleep", raw, 35, struct.pack("ll", -1, 0), 0)
    begin = time.process_time()
    time.sleep(0.3)
    show("sleep takes no processor", lambda: time.process_time() - begin < 0.2)
    timer = raw(283, time.CLOCK_MONOTONIC, 0)
    raw(286, timer, 0, struct.pack("llll", 0, 10_000_000, 0, 30_000_000), 0)
    show("timerfd", lambda: lasts(0.02, os.read, timer, 8)[1])
    time.sleep(0.05)
    show("it repeats", lambda: struct.unpack("Q", os.read(timer, 8))[0] >= 4)
    raw(286, timer, 0, bytes(32), 0)
    show("stopped", events, timer)
    show("alarm", lambda: (signal.alarm(100), signal.alarm(0), signal.getitimer(signal.ITIMER_REAL)))
    show("random", lambda: len({os.urandom(8), os.getrandom(8), open("/dev/urandom", "rb").read(8)}))
    show("usage", lambda: resource.getrusage(resource.RUSAGE_SELF).ru_utime > 0)


@group
def signals():
    seen = []
    for number in (signal.SIGUSR1, signal.SIGALRM, signal.SIGPIPE):
        signal.signal(number, lambda number, _: seen.append(signal.Signals(number).name))
    reads, writes = os.pipe()
    byte, main = ctypes.create_string_buffer(1), threading.get_ident()
    signal.setitimer(signal.ITIMER_REAL, 0.2)
    show("interrupted read", raw, 0, reads, byte, 1)
    signal.siginterrupt(signal.SIGUSR1, False)

    def signal_and_write():
        signal.pthread_kill(main, signal.SIGUSR1)
        time.sleep(0.05)
        os.write(writes, b"x")

    later(signal_and_write)
    show("restarted read", raw, 0, reads, byte, 1)
    rest = ctypes.create_string_buffer(16)
    signal.setitimer(signal.ITIMER_REAL, 0.2)
    show("interrupted sleep", raw, 35, struct.pack("ll", 100, 0), rest)
    show("its rest", lambda: 50 < struct.unpack("ll", rest)[0] < 100)
    signal.setitimer(signal.ITIMER_REAL, 0.2)
    show("pause", raw, 34)
    os.close(reads)
    show("broken pipe", os.write, writes, b"x")
    for thread in threading.enumerate()[1:]:
        thread.join()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    show("none", lasts, 0.03, signal.sigtimedwait, [signal.SIGUSR1], 0.03)
    later(os.kill, os.getpid(), signal.SIGUSR1)
    show("sigwait", lambda: signal.sigwait([signal.SIGUSR1]).name)
    for label, call in (("sigsuspend", (130, bytes(8), 8)), ("ppoll", (271, 0, 0, 0, bytes(8), 8))):
        os.kill(os.getpid(), signal.SIGUSR1)
        show("pending", lambda: [each.name for each in signal.sigpending()])
        show(label, raw, *call)
    show("no such signal", os.kill, os.getpid(), 99)
    print(seen)


@group
def processes():
    def child(body):
        if (pid := os.fork()) == 0:
            os._exit(body() or 0)
        return pid

    show("no child", os.wait)
    parent = os.getpid()
    show("exit", lambda: os.waitpid(child(lambda: 3 * (os.getppid() == parent)), 0)[1])
    show("abort", lambda: os.WTERMSIG(os.waitpid(child(os.abort), 0)[1]))
    pid = child(lambda: time.sleep(100))
    os.setpgid(pid, 0)
    handle = os.pidfd_open(pid)
    show("running", lambda: (os.waitpid(pid, os.WNOHANG), os.getpgid(pid) == pid, events(handle)))
    os.kill(pid, signal.SIGSTOP)
    show("stopped", lambda: os.waitpid(pid, os.WUNTRACED)[1])
    os.kill(pid, signal.SIGCONT)
    show("continued", lambda: os.waitpid(pid, os.WCONTINUED)[1])
    os.killpg(pid, signal.SIGTERM)
    show("ended", lambda: "IN" in events(handle, select.POLLIN))
    show("not reaped", lambda: tuple(os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT))[2:])
    show("a zombie", os.kill, pid, 0)
    show("reaped", lambda: os.waitpid(-pid, 0)[1])
    show("gone", os.kill, pid, 0)
    show("session", lambda: os.waitpid(child(lambda: os.setsid() or os.getsid(0) == os.getpid()), 0)[1])
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
    pid = child(lambda: 0)
    show("SIGCHLD", lambda: (signal.sigwait([signal.SIGCHLD]).name, os.waitpid(pid, 0)[1]))
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGCHLD])
    script = "tr a b | sort -r; echo to stderr >/dev/stderr; (sleep 0.01; exit 5) & wait $!"
    done = subprocess.run(script, shell=True, input=b"a\nc\n", capture_output=True, check=False)
    print(done.returncode, done.stdout, done.stderr)
    show("no program", subprocess.run, ["/no/program"])

    def exec_in_thread():
        threading.Thread(target=os.execv, args=("/bin/sh", ["sh", "-c", "exit 6"])).start()
        time.sleep(100)

    show("exec in a thread", lambda: os.waitpid(child(exec_in_thread), 0)[1])

    def adopt():
        ctypes.CDLL(None).prctl(36, 1, 0, 0, 0)  # PR_SET_CHILD_SUBREAPER
        child(lambda: child(lambda: time.sleep(0.05) or 4) and child(lambda: 2) and 1)
        return sum(os.WEXITSTATUS(os.wait()[1]) for _ in range(3))

    show("orphans go to a subreaper", lambda: os.WEXITSTATUS(os.waitpid(child(adopt), 0)[1]))


@group
def files():
    os.umask(0o027)
    fd = os.open("a", os.O_RDWR | os.O_CREAT | os.O_EXCL, 0o666)
    show("created", lambda: oct(os.fstat(fd).st_mode))
    show("exists", os.open, "a", os.O_CREAT | os.O_EXCL)
    show("no folder", os.open, "no/a", os.O_CREAT)
    show("write", lambda: (os.write(fd, b"hello"), os.pwrite(fd, b"J", 0), os.lseek(fd, 0, os.SEEK_CUR)))
    show("pwritev", os.pwritev, fd, [b"w", b"orld"], 7)
    show("read", lambda: (os.read(fd, 4), os.pread(fd, 99, 0), os.read(fd, 99), os.read(fd, 1)))
    appending = os.open("a", os.O_WRONLY | os.O_APPEND | os.O_DSYNC)
    show("append", lambda: (os.write(appending, b"!"), os.pread(fd, 9, 10)))
    show("write only", os.read, appending, 1)
    show("read only", os.write, os.open("a", os.O_RDONLY), b"x")
    show("sync", lambda: (os.fsync(fd), os.fdatasync(fd), os.fsync(os.open(".", os.O_RDONLY)), raw(306, fd)))
    show("shrink", lambda: (os.ftruncate(fd, 3), os.stat("a").st_size))
    show("allocate", lambda: (os.posix_fallocate(fd, 0, 8192), os.stat("a").st_size, os.pread(fd, 5, 0)))
    with mmap.mmap(fd, 4096) as mapped:
        mapped[:2] = b"Ce"
        show("map", lambda: (mapped.flush(), os.pwrite(fd, b"n", 2), mapped[:3], os.pread(fd, 3, 0)))
    show("truncate", lambda: (os.truncate("a", 2), open("a").read(), open("a", "w").tell(), os.stat("a").st_size))
    reads, writes = os.pipe()
    os.pwrite(fd, b"sent", 0)
    show("sendfile", lambda: (os.sendfile(writes, fd, 1, 9), os.read(reads, 9), os.sendfile(writes, fd, 4, 9)))
    os.utime("a", (5, 7))
    show("times", lambda: (os.stat("a").st_mtime, os.write(fd, b"x"), abs(os.stat("a").st_mtime - time.time()) < 9))
    os.mkdir("d")
    folder = os.open("d", os.O_RDONLY)
    show("mkdir", os.mkdir, "d")
    os.link("a", "b", dst_dir_fd=folder)
    os.symlink("b", "c", dir_fd=folder)
    show("links", lambda: (os.stat("d/c").st_nlink, os.path.samefile("a", "d/c"), os.path.islink("d/c")))
    show("rmdir", os.rmdir, "d")
    show("rmdir", os.rmdir, "a")
    show("unlink", os.unlink, "d")
    show("rename", os.rename, "a", "d")
    show("rename", os.rename, "d", "a")
    show("rename", os.rename, "none", "a")
    show("rename", lambda: (os.rename("d/", "e"), os.unlink("a"), sorted(os.listdir("e")), os.listdir()))
    show("removed but open", os.pwrite, fd, b"x", 0)
    show("free room", lambda: os.statvfs(".").f_bavail > 0)
    fcntl.flock(fd, fcntl.LOCK_EX)
    show("locked", fcntl.flock, appending, fcntl.LOCK_EX | fcntl.LOCK_NB)
    later(fcntl.flock, fd, fcntl.LOCK_UN)
    show("awaits the lock", fcntl.flock, appending, fcntl.LOCK_EX)
    fcntl.lockf(fd, fcntl.LOCK_EX)
    if (child := os.fork()) == 0:
        fcntl.lockf(fd, fcntl.LOCK_EX)
        os._exit(0)
    time.sleep(0.05)
    show("awaits the range", lambda: (os.waitpid(child, os.WNOHANG), os.close(fd), os.waitpid(child, 0)[1]))


@group
def asynchronous_io():
    context, fd, bell = linux_aio.Context(), os.open("aio", os.O_RDWR | os.O_CREAT), os.eventfd(0)
    show("nothing yet", context.results, 1, 20)
    show("two writes", lambda: [context.submit(linux_aio.WRITE, fd, b"abc", at, os.RWF_DSYNC, bell) for at in (0, 5)])
    show("both", context.results, 2)
    show("rung", os.eventfd_read, bell)
    show("short read", context.perform, linux_aio.READ, fd, bytes(9), 1)
    show("long write", lambda: context.perform(linux_aio.WRITE, os.memfd_create("long"), bytes(33 << 20))[0])
    show("closed", context.submit, linux_aio.FSYNC, 99)
    show("no eventfd", context.submit, linux_aio.WRITE, fd, b"x", 0, 0, fd)
    show("no such request", context.submit, 77, fd)
    show("destroy", context.destroy)
    show("again", context.destroy)


@group
def posix_timers():
    def create(how, number=0, function=0):
        timer = ctypes.c_void_p()
        if libc.timer_create(time.CLOCK_MONOTONIC, struct.pack("qiiq40x", 7, number, how, function), ctypes.byref(timer)):
            raise OSError(ctypes.get_errno(), "")
        return timer

    def arm(timer, first, interval=0, flags=0):
        old = ctypes.create_string_buffer(32)
        libc.timer_settime(timer, flags, struct.pack("4q", 0, interval, *divmod(first, 10**9)), old)
        return struct.unpack("4q", old)[1], any(old[16:])

    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGRTMIN])
    timer = create(0, signal.SIGRTMIN)
    show("idle", arm, timer, time.monotonic_ns() + 10**7, 0, 1)
    show("code and value", lambda: signal.sigwaitinfo([signal.SIGRTMIN])[1::4])
    show("only once", signal.sigtimedwait, [signal.SIGRTMIN], 0.03)
    show("expired", arm, timer, 10**6, 10**7)
    time.sleep(0.1)
    show("overruns", lambda: (signal.sigwait([signal.SIGRTMIN]), libc.timer_getoverrun(timer) >= 8))
    show("running", arm, timer, 0)
    show("deleted", lambda: (libc.timer_delete(timer), libc.timer_delete(timer)))
    show("no such signal", create, 0, 99)
    called = threading.Event()
    function = ctypes.CFUNCTYPE(None, ctypes.c_long)(lambda value: value == 7 and called.set())
    arm(create(2, function=ctypes.cast(function, ctypes.c_void_p).value), 10**6)
    show("in a thread", called.wait, 30)
    show("timeout", subprocess.call, ["timeout", "0.05", "sleep", "30"])


@group
def semaphores():
    key, create, exclusive, no_wait, undo = 0x636c0000 + os.getpid(), 0o1600, 0o2000, 0o4000, 0x1000
    remove, status, last_user, value, values, set_value, set_values = 0, 2, 11, 12, 13, 16, 17

    def operate(*operations, timeout=None):
        return raw(220, ours, b"".join(struct.pack("Hhh", *it) for it in operations), len(operations), timeout)

    def read(command, layout):
        buffer = ctypes.create_string_buffer(struct.calcsize(layout))
        raw(66, ours, 0, command, buffer)
        return struct.unpack(layout, buffer)

    show("missing", raw, 64, key, 2, 0)
    show("empty", raw, 64, key, 0, create)
    ours = raw(64, key, 2, create)
    show("exists", raw, 64, key, 2, create | exclusive)
    show("too large", raw, 64, key, 3, 0)
    show("found", lambda: raw(64, key, 0, 0) == ours)
    show("mode and size", read, status, "20xH58xQ16x")
    show("set", lambda: (raw(66, ours, 0, set_values, struct.pack("2H", 1, 2)), read(values, "2H")))
    show("range", raw, 66, ours, 0, set_value, 40000)
    show("range", operate, (1, 32767, 0))
    show("no such", operate, (2, 1, 0))
    show("no such", raw, 66, ours, 2, value, 0)
    show("all or none", operate, (0, -1, 0), (1, -3, no_wait))
    show("not zero", operate, (0, 0, no_wait))
    show("times out", lasts, 0.05, lambda: operate((0, -2, 0), timeout=struct.pack("2q", 0, 50_000_000)))
    show("unchanged", read, values, "2H")
    giving = later(operate, (0, 1, 0))
    show("waits", lambda: (operate((0, -2, 0)), giving.join(), raw(66, ours, 0, value, 0)))
    if (child := os.fork()) == 0:
        os._exit(raw(65, ours, struct.pack("Hhh", 1, -2, undo) + struct.pack("Hhh", 0, 5, 0), 2))
    os.waitpid(child, 0)
    show("undone", lambda: (read(values, "2H"), raw(66, ours, 1, last_user, 0) == child))
    removing = later(raw, 66, ours, 0, remove, 0)
    show("removed", lambda: lasts(0, operate, (0, 0, 0))[0] in ("EIDRM", "EINVAL"))
    removing.join()
    show("gone", operate, (0, 1, 0))


def bits_of(*signals):
    return struct.pack("Q", sum(1 << number - 1 for number in signals))


@group
def signal_files():
    def taken(room=1):
        data = os.read(fd, 128 * room)
        return [(signal.Signals(number).name, code, sender == os.getpid(), status)
                for number, code, sender, status in struct.iter_unpack("I4xiI24xi84x", data)]

    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGURG, signal.SIGUSR1, signal.SIGCHLD])
    show("bad flags", raw, 289, -1, bits_of(), 8, 1)
    show("another kind", raw, 289, os.pipe()[0], bits_of(), 8, 0)
    fd = raw(289, -1, bits_of(signal.SIGURG, signal.SIGCHLD), 8, os.O_NONBLOCK)
    show("idle", events, fd)
    show("idle", taken)
    show("too short", os.read, fd, 127)
    show("write", os.write, fd, b"x")
    os.kill(os.getpid(), signal.SIGUSR1)
    show("not in its mask", events, fd)
    show("a new mask", lambda: raw(282, fd, bits_of(signal.SIGURG, signal.SIGUSR1, signal.SIGCHLD), 8) == fd)
    for _ in range(2):
        os.kill(os.getpid(), signal.SIGURG)
    show("each once", lambda: (events(fd), taken(9), events(fd), signal.sigpending()))
    with select.epoll() as poll:
        poll.register(fd, select.EPOLLIN)
        sender = later(os.kill, os.getpid(), signal.SIGURG)
        show("epoll", lambda: (len(poll.poll(10)), len(poll.poll(0)), taken(), poll.poll(0)))
    sender.join()
    os.kill(os.getpid(), signal.SIGUSR1)
    if (child := os.fork()) == 0:
        show("a child has its own", events, fd)
        time.sleep(0.05)
        os._exit(3)
    os.set_blocking(fd, True)
    show("blocking", lambda: (taken(), taken(), os.waitpid(child, 0)[1]))


@group
def splicing():
    (reads, writes), (reads_too, writes_too), (client, server) = os.pipe(), os.pipe(), tcp_pair()
    file, plain = os.open("a", os.O_RDWR | os.O_CREAT | os.O_DSYNC), os.memfd_create("plain")
    os.pwrite(file, b"abcdefgh", 0)
    show("no pipe", os.splice, file, plain, 1)
    show("wrong end", os.splice, file, reads, 1)
    show("closed", os.splice, 99, writes, 1)
    show("offset of a pipe", os.splice, reads, file, 1, 0)
    show("empty", os.splice, reads, file, 1, None, None, os.SPLICE_F_NONBLOCK)
    show("from a file", lambda: (os.splice(file, writes, 3), os.splice(file, writes, 9, 6), os.lseek(file, 0, os.SEEK_CUR)))
    show("its end", os.splice, file, writes, 1, 8)
    show("to itself", os.splice, reads, writes, 1)
    show("appending", os.splice, reads, os.open("a", os.O_WRONLY | os.O_APPEND), 1)
    show("between pipes", lambda: (os.splice(reads, writes_too, 4), os.read(reads, 9)))
    show("to a socket", os.splice, reads_too, client.fileno(), 9)
    show("from a socket", os.splice, server.fileno(), writes, 9)
    show("to files", lambda: (os.splice(reads, plain, 1), os.splice(reads, file, 9, None, 7), os.pread(file, 99, 0), unread(reads)))
    show("from memory", lambda: (os.splice(plain, writes, 9, 0), os.read(reads, 9)))
    later(os.write, writes, b"late")
    show("waits for the pipe", lambda: (os.splice(reads, file, 9), os.pread(file, 99, 0)))
    later(client.send, b"late")
    show("waits for the socket", lambda: (os.splice(server.fileno(), writes, 9), os.read(reads, 9)))
    os.set_blocking(writes_too, False)
    show("full", lambda: (fill(lambda data: os.write(writes_too, data)), os.splice(file, writes_too, 1, 0)))
    os.close(writes)
    show("no writer", os.splice, reads, file, 1)
    os.close(reads_too)
    show("no reader", os.splice, file, writes_too, 1, 0)


@group
def inotify():
    changes, delete_self, move_self, only_folder, one_shot = 0x3ce, 0x400, 0x800, 1 << 24, 1 << 31

    def news(room=4096):
        data, found, cookies = os.read(fd, room), [], [0]
        while data:
            watch, mask, cookie, size = struct.unpack_from("iIII", data)
            cookies += [cookie] * (cookie not in cookies)
            found.append((watch, hex(mask), cookies.index(cookie), data[16:16 + size].rstrip(b"\0")))
            data = data[16 + size:]
        return found

    def create(name):
        with open(name, "wb", 0) as file:
            file.write(b"a"), file.write(b"b")

    fd = raw(294, os.O_NONBLOCK)
    os.mkdir("d")
    show("missing", raw, 254, fd, b"none", changes)
    show("another kind", raw, 254, os.pipe()[0], b"d", changes)
    show("watches", lambda: [raw(254, fd, name, changes) for name in (b"d", b"./d", b"/usr")])
    show("idle", news)
    create("d/a")
    show("created", lambda: (events(fd), unread(fd), news(), events(fd)))
    show("no folder", raw, 254, fd, b"d/a", changes | only_folder)
    create("d/b"), os.chmod("d/b", 0o600), os.mkdir("d/c"), os.rmdir("d/c")
    show("too short", os.read, fd, 16)
    show("more", news)
    os.rename("d/a", "d/b"), os.rename("d/b", "out"), os.rename("out", "d/a")
    show("moved", news)
    show("a file", raw, 254, fd, b"d/a", delete_self | move_self)
    os.rename("d/a", "d/b"), os.unlink("d/b")
    show("removed", lambda: sorted(news()))
    subprocess.run("echo x >d/e", shell=True, check=True)
    show("by a child", news)
    raw(254, fd, b"d", changes | one_shot)
    os.set_blocking(fd, True)
    remover = later(os.unlink, "d/e")
    show("blocking, once", lambda: (news(32), remover.join(), news()))
    show("no such watch", raw, 255, fd, 1)
    show("ended", lambda: (raw(255, fd, 2), news()))


@group
def proc():
    def text(path):
        with open(f"/proc/{path}") as file:
            return file.read()

    def fields(pid):
        return ["", *text(f"{pid}/stat").split()]

    def state(wanted):
        deadline = time.monotonic() + 10
        while fields(child.pid)[3] != wanted and time.monotonic() < deadline:
            time.sleep(0.01)
        return fields(child.pid)[3]

    child = subprocess.Popen(["sleep", "100"], start_new_session=True)
    booted = int(text("stat").partition("btime ")[2].split()[0])
    show("sleeps", state, "S")
    show("stat", lambda: (len(fields(child.pid)), fields(child.pid)[2], fields(child.pid)[20]))
    show("family", lambda: list(map(int, fields(child.pid)[4:7])) == [os.getpid(), child.pid, child.pid])
    show("started", lambda: abs(booted + int(fields(child.pid)[22]) / 100 - time.time()) < 30)
    show("uptime", lambda: abs(booted + float(text("uptime").split()[0]) - time.time()) < 30)
    show("command", lambda: (text(f"{child.pid}/cmdline"), text(f"{child.pid}/comm")))
    status = dict(line.split(":", 1) for line in text("self/status").splitlines())
    show("status", lambda: (status["State"], int(status["PPid"]) == os.getppid(), status["Uid"].split() == [str(os.getuid())] * 4))
    show("thread", lambda: (os.listdir("/proc/self/task") == [str(os.getpid())], fields(f"self/task/{os.getpid()}")[3]))
    show("relative", lambda: os.read(os.open("statm", os.O_RDONLY, dir_fd=os.open(f"/proc/{child.pid}", os.O_RDONLY)), 99).count(b" "))
    show("listed", lambda: {str(child.pid), str(os.getpid()), "self", "stat"} <= set(os.listdir("/proc")))
    show("root", lambda: [" / " in text(name) for name in ("mounts", "self/mounts", "self/mountinfo")])
    show("name", lambda: text("sys/kernel/hostname").strip() == socket.gethostname())
    child.send_signal(signal.SIGSTOP)
    show("stopped", state, "T")
    child.kill()
    show("zombie", lambda: (state("Z"), text(f"{child.pid}/cmdline")))
    child.wait()
    show("gone", text, f"{child.pid}/stat")
    show("gone", lambda: (os.path.exists(f"/proc/{child.pid}"), str(child.pid) in os.listdir("/proc")))


@group
def calls_that_libc_no_longer_makes():
    """By their numbers on x86-64, as static programs and other runtimes make them."""
    select_, creat, gettimeofday, getparam, epoll_create, getres, preadv, pwritev, getcpu = (
        23, 85, 96, 143, 213, 229, 295, 296, 309)
    file = raw(creat, b"made", 0o600)
    text = ctypes.create_string_buffer(b"abcdef", 6)
    vector = struct.pack("PNPN", ctypes.addressof(text) + 4, 2, ctypes.addressof(text), 2)
    show("pwritev", raw, pwritev, file, vector, 2, 1, 0)
    show("preadv of a file for writing", raw, preadv, file, vector, 2, 0, 0)
    show("preadv", lambda: (raw(preadv, os.open("made", os.O_RDONLY), vector, 2, 0, 0), text.raw, os.lseek(file, 0, os.SEEK_CUR)))
    reads, writes = os.pipe()
    for _ in range(2):
        ready = ctypes.c_ulong(1 << reads)
        show("select", lambda ready=ready: (raw(select_, reads + 1, ctypes.byref(ready), 0, 0, ctypes.create_string_buffer(16)), ready.value > 0))
        os.write(writes, b"x")
    show("epoll_create", lambda: raw(epoll_create, 1) > 0)
    show("epoll_create of no size", raw, epoll_create, 0)
    pair = (ctypes.c_long * 2)()
    show("gettimeofday", lambda: (raw(gettimeofday, pair, 0), abs(pair[0] - time.time()) < 60))
    show("clock_getres", lambda: (raw(getres, time.CLOCK_MONOTONIC, pair), pair[0], pair[1] > 0))
    show("sched_getparam", lambda: (raw(getparam, 0, pair), ctypes.c_int.from_buffer(pair).value))
    show("getcpu", raw, getcpu, pair, 0, 0)


if __name__ == "__main__":
    GROUPS[sys.argv[1]]()
