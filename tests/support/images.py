"""Writes OCI images, with no tool."""

import gzip
import hashlib
import io
import json
import platform
import re
import shutil
import subprocess
import tarfile
from pathlib import Path

ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
TYPE = "application/vnd.oci.image."


def entry(name, data=b"", mode=0o755, **fields):
    """A regular file, unless `fields` give another type."""
    info = tarfile.TarInfo(name)
    info.size, info.mode = len(data), mode
    for field, value in fields.items():
        setattr(info, field, value)
    return info, data


def folder(name, mode=0o755):
    return entry(name, mode=mode, type=tarfile.DIRTYPE)


def symlink(name, target):
    return entry(name, type=tarfile.SYMTYPE, linkname=str(target))


def hard_link(name, target):
    return entry(name, type=tarfile.LNKTYPE, linkname=str(target))


def programs(*names):
    """Entries for these programs of this machine, in /bin, and for their libraries."""
    paths = [shutil.which(name) for name in names]
    needed = subprocess.run(["ldd", *paths], capture_output=True, text=True, check=False).stdout
    libraries = sorted(set(re.findall(r"(/\S+) \(0x", needed)))
    return [entry(f"bin/{Path(it).name}", Path(it).read_bytes()) for it in paths] + [entry(it[1:], Path(it).read_bytes()) for it in libraries]


def layer(entries):
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        for info, data in entries:
            tar.addfile(info, io.BytesIO(data))
    return archive.getvalue()


def digest_of(data):
    return "sha256:" + hashlib.sha256(data).hexdigest()


class Layout:
    def __init__(self, path):
        self.path, self.tags = path, {}
        (path / "blobs/sha256").mkdir(parents=True)
        (path / "oci-layout").write_text('{"imageLayoutVersion": "1.0.0"}')

    def file_of(self, digest):
        return self.path / "blobs" / digest.replace(":", "/")

    def blob(self, kind, data):
        data = data if isinstance(data, bytes) else json.dumps(data).encode()
        self.file_of(digest_of(data)).write_bytes(data)
        return {"mediaType": TYPE + kind, "digest": digest_of(data), "size": len(data)}

    def manifest(self, *layers, architecture=ARCHITECTURE, compress=False, **config):
        """Each layer is a list of entries, or the bytes of a tar archive."""
        tars = [it if isinstance(it, bytes) else layer(it) for it in layers]
        settings = {"architecture": architecture, "os": "linux", "config": config, "rootfs": {"type": "layers", "diff_ids": [*map(digest_of, tars)]}}
        blobs = [self.blob("layer.v1.tar+gzip", gzip.compress(it, 1, mtime=0)) if compress else self.blob("layer.v1.tar", it) for it in tars]
        document = {"schemaVersion": 2, "config": self.blob("config.v1+json", settings), "layers": blobs}
        return {**self.blob("manifest.v1+json", document), "platform": {"os": "linux", "architecture": architecture}}

    def tag(self, name, descriptor):
        """Returns the digest."""
        self.tags[name] = {**descriptor, "annotations": {"org.opencontainers.image.ref.name": name}}
        (self.path / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": [*self.tags.values()]}))
        return descriptor["digest"]

    def add(self, name, *layers, **more):
        return self.tag(name, self.manifest(*layers, **more))
