"""disk.py MODE FOLDER: one server with many ways to store. Modes that begin with bad- lose acknowledged writes on Linux."""

import ctypes
import mmap
import os
import sys
import zlib

from web import serve

mode = sys.argv[1]
os.chdir(sys.argv[2])
libc = ctypes.CDLL(None, use_errno=True)
Pointer, Long = ctypes.c_void_p, ctypes.c_long


def need(good):
    if not good:
        print("storage failed:", os.strerror(ctypes.get_errno()), flush=True)
        os._exit(1)


def sync(path):
    os.fsync(fd := os.open(path, os.O_RDONLY))
    os.close(fd)


def log():
    """A record in each page of a file of fixed size, and a header in the last page."""
    page, size, state, end = 4096, 16 << 20, {}, 0
    fd = os.open("log", os.O_RDWR | os.O_CREAT)
    os.posix_fallocate(fd, 0, size + page)
    if mode == "zero-range":
        need(libc.fallocate(fd, 0x10, Long(size), Long(page)) == 0)
    if mode == "io-uring":
        need(libc.syscall(425, 8, ctypes.create_string_buffer(120)) >= 0)
    sync("log")
    sync(".")
    while len(it := os.pread(fd, page, end).rstrip(b"\0").split()) == 3 and it[2] == b"%d" % zlib.crc32(it[0] + it[1]):
        state[it[0]], end = it[1], end + page
    synchronous = os.open("log", os.O_RDWR | os.O_DSYNC | os.O_DIRECT * ("direct" in mode))
    record = mmap.mmap(-1, page)
    mapped = mmap.mmap(fd, size + page) if "mmap" in mode else None

    def put(key, value):
        nonlocal end
        record[:] = (b"%s %s %d" % (key, value, zlib.crc32(key + value))).ljust(page, b"\0")
        if mapped:
            mapped[end:end + page] = record[:]
        else:
            os.pwrite(synchronous if mode.startswith("odsync") else fd, record, end)
        if mode in ("mmap-msync", "bad-mmap-range"):
            mapped.flush(end if mode == "mmap-msync" else size, page)
        elif mode == "bad-odsync-header":
            os.pwrite(synchronous, b"%d" % end, size)
        elif not mode.startswith(("bad", "odsync")):
            os.fdatasync(fd)
        state[key], end = value, end + page

    return state.get, put


def sqlite():
    import sqlite3

    db = sqlite3.connect("db", isolation_level=None, check_same_thread=False)
    db.executescript(f"pragma journal_mode=wal; pragma synchronous={'normal' if 'bad' in mode else 'full'};"
                     f"pragma mmap_size=9999999; pragma wal_autocheckpoint={1000 if 'bad' in mode else 20};"
                     "create table if not exists t(k primary key, v)")
    return (lambda key: (db.execute("select v from t where k=?", [key]).fetchall() or [[None]])[0][0],
            lambda key, value: db.execute("replace into t values(?,?)", [key, value]))


def lmdb():
    class Value(ctypes.Structure):
        _fields_ = (("size", Long), ("data", Pointer))

    write_map, no_sync, not_found = 0x80000, 0x10000, -30798
    lib, env, table = ctypes.CDLL("liblmdb.so.0"), Pointer(), ctypes.c_uint()
    lib.mdb_env_create(ctypes.byref(env))
    need(lib.mdb_env_open(env, b".", write_map * ("writemap" in mode) | no_sync * ("bad" in mode), 0o600) == 0)

    def call(key, value=None):
        txn = Pointer()
        k, v = (Value(len(it or b""), ctypes.cast(it, Pointer)) for it in (key, value))
        need(lib.mdb_txn_begin(env, None, 0, ctypes.byref(txn)) == 0 == lib.mdb_dbi_open(txn, None, 0, ctypes.byref(table)))
        code = (lib.mdb_put if value else lib.mdb_get)(txn, table, ctypes.byref(k), ctypes.byref(v), 0)
        found = None if code else ctypes.string_at(v.data, v.size)
        need(code in (0, not_found) and lib.mdb_txn_commit(txn) == 0)
        return found

    return call, call


def rocksdb():
    lib, error = ctypes.CDLL("librocksdb.so"), ctypes.c_char_p()

    def call(name, *arguments):
        function = getattr(lib, "rocksdb_" + name)
        function.restype = Pointer
        result = Pointer(function(*arguments, ctypes.byref(error)))
        need(not error.value)
        return result

    options, reads, writes = (call(it + "options_create") for it in ("", "read", "write"))
    call("options_set_create_if_missing", options, 1)
    call("writeoptions_set_sync", writes, int("bad" not in mode))
    db = call("open", options, b".")

    def get(key):
        found = call("get", db, reads, key, Long(len(key)), ctypes.byref(size := Long()))
        return ctypes.string_at(found, size.value) if found else None

    return get, lambda key, value: call("put", db, writes, key, Long(len(key)), value, Long(len(value)))


for name in [*os.listdir(), "."]:  # What a killed predecessor left unsynced must not be served.
    sync(name)
serve(*next((it for it in (sqlite, lmdb, rocksdb) if it.__name__ in mode), log)())
