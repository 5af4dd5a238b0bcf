"""privileged_calls.py GROUP: as calls.py, for the calls that need root on the real kernel, or namespaces in the simulator."""

import ctypes
import os
import struct
import subprocess
import sys
import threading
from collections.abc import Callable

from calls import libc, raw, show

KEEP_CAPABILITIES, SETGID, SETUID = 8, 1 << 6, 1 << 7


def in_child(body: Callable[[], object]) -> None:
    if (child := os.fork()) == 0:
        body()
        os._exit(0)
    os.waitpid(child, 0)


def header() -> "ctypes.Array[ctypes.c_char]":
    return ctypes.create_string_buffer(struct.pack("Ii", 0x20080522, 0))


def who() -> object:
    sets = ctypes.create_string_buffer(24)
    raw(125, header(), sets)
    return os.getresuid(), os.getresgid(), os.getgroups(), [each & (SETUID | SETGID) for each in struct.unpack("6I", sets)[:2]]


def step(call: Callable[..., object], *arguments: object) -> None:
    show(f"{call.__name__}{arguments}", lambda: (call(*arguments), who()))


def capset(effective: int, permitted: int) -> None:
    raw(126, header(), struct.pack("6I", effective, permitted, 0, 0, 0, 0))


def credentials() -> None:
    def for_good() -> None:
        threading.Thread(target=threading.Event().wait, daemon=True).start()
        for call, argument in (os.setgroups, [9, 8]), (os.setgid, 7), (os.setuid, 5), (os.setuid, 0), (os.setgid, 0), (os.setgroups, []):
            step(call, argument)
        os.execv("/bin/sh", ["sh", "-c", "id -u; id -G; date +%C"])

    def for_a_while() -> None:
        step(os.seteuid, 5)
        step(os.setegid, 5)
        step(os.setuid, 0)
        step(os.setreuid, -1, 6)
        step(os.setreuid, 6, 0)
        step(os.setresuid, 1, 2, 3)
        step(os.setresuid, 3, 1, 4)
        step(os.setuid, 3)
        show("for files", lambda: [libc.setfsuid(each) for each in (1, 9, 3)])

    def with_capabilities() -> None:
        step(raw, 157, KEEP_CAPABILITIES, 1)
        step(os.setresuid, 5, 5, 5)
        step(os.setgroups, [4])
        step(capset, SETGID, SETGID)
        step(os.setgroups, [4])
        step(capset, SETUID, SETUID)

    os.setgroups([])
    for body in for_good, for_a_while, with_capabilities:
        in_child(body)
    subprocess.run(["setpriv", "--reuid=5", "--regid=6", "--groups=7", "sh", "-c", "id -u; id -G"], check=True)


def owners() -> None:
    def owner(name: str) -> object:
        return os.lstat(name).st_uid, os.lstat(name).st_gid

    def as_user() -> None:
        os.chdir("d"), os.setgroups([7]), os.setgid(6), os.setuid(5)
        fd = os.open("own", os.O_CREAT)
        show("created", owner, "own")
        show("given away", os.fchown, fd, 0, -1)
        show("another's group", os.fchown, fd, -1, 8)
        show("own group", lambda: (os.fchown(fd, 5, 7), owner("own")))

    os.mkdir("d"), os.symlink("d", "link")
    show("missing", os.chown, "none", 5, 5)
    show("chown", lambda: (os.chown("link", 5, 6), owner("d"), owner("link")))
    show("lchown", lambda: (os.lchown("link", -1, 9), owner("d"), owner("link")))
    in_child(as_user)


def shared_memory() -> None:
    def status() -> object:
        raw(31, segment, 2, found := ctypes.create_string_buffer(112))
        its_key, size, creator, attached = struct.unpack_from("i44xQ24xi4xQ", found)
        return its_key == key, size, creator == os.getpid(), attached

    key, create, exclusive = 0x636c0000 + os.getpid(), 0o1600, 0o2000
    show("missing", raw, 29, key, 100, 0)
    segment = raw(29, key, 100, create)
    show("exists", raw, 29, key, 100, create | exclusive)
    show("too large", raw, 29, key, 101, 0)
    show("found", lambda: raw(29, key, 0, 0) == segment)
    show("empty", raw, 29, 0, 0, create)
    libc.shmat.restype = ctypes.c_void_p
    word = ctypes.c_int.from_address(libc.shmat(segment, None, 0))
    in_child(lambda: setattr(word, "value", 7))
    show("shared", lambda: (word.value, status()))
    show("removed", lambda: (raw(31, segment, 0, 0), status()))
    show("removed", raw, 29, key, 0, 0)
    libc.shmdt(ctypes.byref(word))
    show("gone", status)


GROUPS = {group.__name__: group for group in (credentials, owners, shared_memory)}

if __name__ == "__main__":
    GROUPS[sys.argv[1]]()
