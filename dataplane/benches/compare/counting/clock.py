"""Makes a copy of a program in which time stands still.

Timers fire by the time that passes, of which a request takes far more under valgrind, and more still on a busy machine. Valgrind
cannot replace a function of a program that is linked statically, so the copy has other code in place of `clock_gettime`.
"""

import platform
import re
import shutil
import struct
import subprocess
import time
from pathlib import Path


def code(seconds: int) -> bytes:
    """A `clock_gettime` for x86-64 that always returns this time."""
    return b"".join([
        b"\x48\xb8" + struct.pack("<q", seconds),  # mov rax, seconds
        b"\x48\x89\x06",  # mov [rsi], rax
        b"\x31\xc0",  # xor eax, eax
        b"\x48\x89\x46\x08",  # mov [rsi + 8], rax
        b"\xc3",  # ret
    ])


def offset(program: str) -> int | None:
    """Where the file has `clock_gettime`, if it has the function itself."""
    symbols = subprocess.run(["nm", "--defined-only", program], capture_output=True, text=True, check=False).stdout
    found = re.search(r"^(\w+) \w clock_gettime$", symbols, re.MULTILINE)
    if not found:
        return None
    address = int(found[1], 16)
    command = ["objdump", "--file-offsets", "--full-contents", f"--start-address={address}", f"--stop-address={address + 1}", program]
    contents = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    return int(re.findall(r"section \.text:.*file offset: (\w+)\)", contents)[0], 16)


def stopped(program: str, folder: Path) -> str | None:
    """Writes the copy into the folder and returns its path, or None unless the program is linked statically for x86-64."""
    start = offset(program) if platform.machine() == "x86_64" else None
    if start is None:
        return None
    copy = folder / "postern"
    shutil.copy(program, copy)
    with copy.open("r+b") as file:
        file.seek(start)
        file.write(code(int(time.time())))
    return str(copy)
