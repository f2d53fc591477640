"""Checks the image, the archives, the SBOMs and the licenses of a release against its programs: contents.py PROGRAMS RELEASE."""

import gzip
import hashlib
import io
import json
import re
import sys
import tarfile
import uuid
from pathlib import Path


def unpack(data):
    with tarfile.open(fileobj=io.BytesIO(data)) as archive:
        return {entry.name: (entry.mode, archive.extractfile(entry).read()) for entry in archive if entry.isfile()}


def sha256(data):
    return hashlib.sha256(data).hexdigest()


def blob(layout, descriptor):
    _, data = layout["blobs/" + descriptor["digest"].replace(":", "/")]
    assert (f"sha256:{sha256(data)}", len(data)) == (descriptor["digest"], descriptor["size"])
    return data


def check_image(layout, descriptor, programs, licenses, stated):
    manifest = json.loads(blob(layout, descriptor))
    config = json.loads(blob(layout, manifest["config"]))
    assert descriptor["platform"] == {"architecture": config["architecture"], "os": "linux"}
    assert (config["config"]["Entrypoint"], config["config"]["User"]) == (["/postern"], "65532:65532")
    labels = {name.removeprefix("org.opencontainers.image."): value for name, value in config["config"]["Labels"].items()}
    assert labels.keys() == {"title", "description", "licenses", "version", "revision", "created"}, labels
    assert (labels["version"], labels["revision"]) == (stated["version"], stated["revision"])

    (layer,) = (gzip.decompress(blob(layout, layer)) for layer in manifest["layers"])
    assert config["rootfs"]["diff_ids"] == [f"sha256:{sha256(layer)}"]
    files = unpack(layer)
    assert files.keys() == {*programs, "licenses/LICENSE", "licenses/THIRD-PARTY.txt"}, files.keys()
    assert all(files[name] == (0o755, program) for name, program in programs.items())
    assert files["licenses/THIRD-PARTY.txt"] == (0o644, licenses)


def check_archive(path, name, program, krew):
    archive = path.read_bytes()
    files = unpack(archive)
    assert files[f"{name}/postern"] == (0o755, program)
    completions = ("completions/postern.bash", "completions/postern.fish", "completions/_postern")
    for file in (*completions, "man/man1/postern.1", "man/man1/postern-serve.1"):
        assert b"serve" in files[f"{name}/{file}"][1], file
    assert (krew["uri"], krew["sha256"]) == (path.name, sha256(archive))
    assert all(copied["from"] in files for copied in krew["files"])


def check_sbom(sbom, programs, licenses):
    components = {f"{it['name']}-{it['version']}": it for it in sbom["components"]}
    names = {it["name"] for it in sbom["components"]}
    assert {"glibc", "rust-std", "pingora-core", "aws-lc-sys", "kube", "preact", "htm"} <= names
    # CycloneDX takes a component that is not in the graph to have unknown dependencies.
    assert {it["ref"] for it in sbom["dependencies"]} == {"image", *(it["bom-ref"] for it in sbom["components"])}
    assert sbom["serialNumber"] == uuid.UUID(sbom["serialNumber"]).urn
    # For tests, for a macro and for build scripts.
    assert not {"proptest", "insta", "postern-support", "serde_derive", "cc"} & names
    for name, program in programs.items():
        (component,) = (it for it in sbom["components"] if it["name"] == name)
        assert component["hashes"][0]["content"] == sha256(program)
        # The places of panics name the crates whose code is there.
        found = {crate.decode() for crate in re.findall(rb"registry/src/[\w.-]+/([\w.+-]+)/src/", program)}
        assert len(found) > 20, found
        assert found <= components.keys(), found - components.keys()

    text = licenses.decode()
    for component in sbom["components"]:
        assert "purl" not in component or f"\n{component['name']} {component['version']}: " in text, component
    for license_text in ("GNU LESSER GENERAL PUBLIC LICENSE", "Mozilla Public License", "Permission is hereby granted", "zstd/LICENSE"):
        assert license_text in text, license_text
    for module in ("preact", "htm"):
        assert re.search(rf"^{module} [\d.]+, LICENSE$", text, re.MULTILINE), module
    assert re.search(r"^rust-std .*\n=+\n\nUNICODE LICENSE V3", text, re.MULTILINE)


def check_gitops(path: Path) -> None:
    files = {name.split("/", 1)[1]: data for name, (_, data) in unpack(path.read_bytes()).items()}
    assert {"argo-cd.yaml", "argo-rollouts.yaml", "flagger.yaml", "flux.yaml", "schemas/tests.json"} <= files.keys(), files.keys()
    assert "targetRefs" in json.loads(files["schemas/accesspolicy_v1alpha1.json"])["properties"]["spec"]["properties"]


def main(folder, release):
    stated = dict(line.split(": ") for line in (release / "release.yaml").read_text().splitlines())
    layout = unpack((release / f"postern-{stated['version']}-image.tar").read_bytes())
    (index,) = json.loads(layout["index.json"][1])["manifests"]
    assert index["digest"] == stated["digest"]
    images = {it["platform"]["architecture"]: it for it in json.loads(blob(layout, index))["manifests"]}
    krew = {it["selector"]["matchLabels"]["arch"]: it for it in json.loads((release / "krew.yaml").read_text())["spec"]["platforms"]}
    assert images.keys() == krew.keys() == {path.name for path in folder.iterdir()}
    assert any(release.glob("conformance-*.yaml"))
    check_gitops(release / f"postern-{stated['version']}-gitops.tar.gz")

    for architecture, image in images.items():
        name = f"postern-{stated['version']}-linux-{architecture}"
        programs = {program: (folder / architecture / program).read_bytes() for program in ("postern", "postern-dataplane")}
        licenses = (release / f"{name}.licenses.txt").read_bytes()
        check_image(layout, image, programs, licenses, stated)
        check_archive(release / f"{name}.tar.gz", name, programs["postern"], krew[architecture])
        check_sbom(json.loads((release / f"{name}.cdx.json").read_text()), programs, licenses)


main(*map(Path, sys.argv[1:]))
