"""Writes archives whose bytes depend only on the names and contents of their files."""

import gzip
import hashlib
import io
import json
import tarfile
from pathlib import PurePosixPath

ELF = b"\x7fELF"


def tar(files: dict[str, bytes], time: int, scratch_folders: tuple[str, ...] = ()) -> bytes:
    """Return a tar archive in which programs are executable, and everybody may write to the scratch folders."""
    folders = {str(parent) for name in files for parent in PurePosixPath(name).parents} - {"."}
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.USTAR_FORMAT) as archive:
        for name in sorted({*files, *folders, *scratch_folders}):
            entry = tarfile.TarInfo(name)
            entry.mtime = time
            if name in files:
                entry.size = len(files[name])
                entry.mode = 0o755 if files[name].startswith(ELF) else 0o644
                archive.addfile(entry, io.BytesIO(files[name]))
            else:
                entry.type = tarfile.DIRTYPE
                entry.mode = 0o1777 if name in scratch_folders else 0o755
                archive.addfile(entry)
    return buffer.getvalue()


def compress(data: bytes) -> bytes:
    """Return the data in gzip's format, without a time."""
    buffer = io.BytesIO()
    # gzip.compress writes another header from one version of Python to the next.
    with gzip.GzipFile(fileobj=buffer, mode="wb", compresslevel=6, mtime=0) as file:
        file.write(data)
    return buffer.getvalue()


def sha256(data: bytes) -> str:
    """Return the checksum in hexadecimal digits."""
    return hashlib.sha256(data).hexdigest()


def to_json(value: object) -> bytes:
    """Return the value as a JSON file."""
    return json.dumps(value, indent=2).encode() + b"\n"
