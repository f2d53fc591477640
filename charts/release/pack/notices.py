"""Describes what is linked into the programs: as an SBOM, and as the texts of its licenses."""

import re
import uuid
from pathlib import Path
from urllib.parse import quote

from archive import sha256, to_json
from embedded import modules
from linked import Crate, Linked, fail

# Also in the folders of a crate, where the C libraries that it bundles have theirs.
LICENSE_FILE = re.compile(r"(licen[cs]e|copying|copyright|notice|unlicense)(?!.*\.(rs|py|html|toml)$)", re.IGNORECASE)
# The text of the LGPL and the notices of glibc, where Debian and where Fedora have them.
GLIBC_LICENSES = (
    ("/usr/share/common-licenses/LGPL-2.1", "/usr/share/doc/libc6/copyright"),
    ("/usr/share/licenses/glibc/COPYING.LIB", "/usr/share/licenses/glibc/LICENSES"),
)


def _runtimes(linked: Linked) -> list[tuple[str, str, str]]:
    return [
        ("glibc", linked.glibc, "LGPL-2.1-or-later"),
        ("libgcc", linked.gcc, "GPL-3.0-or-later WITH GCC-exception-3.1"),
        ("rust-std", linked.rust, "(MIT OR Apache-2.0) AND Unicode-3.0"),
    ]


def sbom(linked: Linked, version: str, digest: str, created: str) -> bytes:
    """Return a CycloneDX document for the image with that digest."""

    def component(name: str, version: str, expression: str) -> dict[str, object]:
        licenses = [{"expression": expression}]
        return {"type": "library", "bom-ref": f"{name}@{version}", "name": name, "version": version, "licenses": licenses}

    def hashes(checksum: str) -> list[dict[str, str]]:
        return [{"alg": "SHA-256", "content": checksum}]

    runtimes = [f"{name}@{version}" for name, version, _ in _runtimes(linked)]
    components = [component(*runtime) for runtime in _runtimes(linked)]
    dependencies = {"image": [f"{name}@{version}" for name in linked.programs]}
    dependencies.update((runtime, []) for runtime in runtimes)
    for reference, crate in linked.crates.items():
        entry = component(crate.name, crate.version, crate.license)
        dependencies[reference] = sorted(crate.dependencies)
        if crate.checksum:
            entry |= {"purl": f"pkg:cargo/{crate.name}@{quote(crate.version)}", "hashes": hashes(crate.checksum)}
        elif crate.name in linked.programs:
            entry |= {"type": "application", "hashes": hashes(sha256(linked.programs[crate.name]))}
            dependencies[reference] += runtimes
        components.append(entry)
    for module in modules():
        reference = f"{module.name}@{module.version}"
        origin = {"purl": f"pkg:npm/{reference}", "hashes": [{"alg": "SHA-512", "content": module.sha512}]}
        components.append(component(module.name, module.version, module.license) | origin)
        dependencies[reference] = []
        dependencies[f"postern@{version}"].append(reference)
    image = {"type": "container", "bom-ref": "image", "name": "postern", "version": version, "hashes": hashes(digest.split(":")[1])}
    return to_json(
        {
            "bomFormat": "CycloneDX",
            "specVersion": "1.5",
            # Not random, so that the same image has the same SBOM.
            "serialNumber": uuid.uuid5(uuid.NAMESPACE_URL, f"pkg:oci/postern@{digest}").urn,
            "version": 1,
            "metadata": {"timestamp": created, "component": image},
            "components": components,
            "dependencies": [{"ref": reference, "dependsOn": used} for reference, used in dependencies.items()],
        }
    )


def licenses(linked: Linked) -> bytes:
    """Return a list of all parts that others have written, followed by each of their license texts once."""
    lines = [
        "Postern's programs contain the following software of others.",
        "",
        "The source of each crate is available by its name and version from Rust's package registry, and is not modified.",
        "glibc is linked statically and is not modified. To link another glibc, build Postern from its source, as",
        "docs/guides/release.md there describes.",
        "",
        *(f"{name} {version}: {expression}" for name, version, expression in _runtimes(linked)),
    ]
    users: dict[str, list[str]] = {}
    for crate in linked.crates.values():
        if not crate.checksum:
            continue
        files = _license_files(crate)
        lines.append(f"{crate.name} {crate.version}: {crate.license}")
        if not files:
            lines.append(f"    Copyright {', '.join(crate.authors) or 'its authors'}. The crate has no license file of its own.")
        for file in files:
            users.setdefault(_text(file), []).append(f"{crate.name} {crate.version}, {file.relative_to(crate.folder)}")

    lines += ["", "The page of `postern ui` contains unmodified files of these npm packages:", ""]
    for module in modules():
        lines.append(f"{module.name} {module.version}: {module.license}")
        users.setdefault(_text(module.license_file), []).append(f"{module.name} {module.version}, {module.license_file.name}")

    users.setdefault(_text(linked.unicode_license), []).append(f"rust-std {linked.rust}, for its Unicode tables")
    glibc = next((names for names in GLIBC_LICENSES if all(Path(name).is_file() for name in names)), None)
    if not glibc:
        fail(f"the license of glibc is not at {' and '.join(GLIBC_LICENSES[0])}", "build on Debian, Ubuntu or Fedora")
    for name in glibc:
        users.setdefault(_text(Path(name)), []).append(f"glibc {linked.glibc}, {Path(name).name}")
    for text, names in users.items():
        lines += ["", "=" * 100, *names, "=" * 100, "", text]
    return "\n".join(lines).encode() + b"\n"


def _license_files(crate: Crate) -> list[Path]:
    return sorted(path for path in crate.folder.rglob("*") if LICENSE_FILE.match(path.name) and path.is_file())


def _text(file: Path) -> str:
    return file.read_text(encoding="utf-8", errors="replace").strip("\n")
