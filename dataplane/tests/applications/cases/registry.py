"""crane pushes an image to the Distribution registry, copies it there, and pulls it again."""

import json
import random
import tarfile

from stage import expect

LAYERS = {"small": 1 << 10, "medium": 8 << 20, "large": 256 << 20}


def check(stage):
    def crane(*arguments):
        return stage.run("crane", *arguments).decode().strip()

    generator = random.Random(2)
    for name, size in LAYERS.items():
        (stage.folder / name).write_bytes(b"".join(generator.randbytes(min(size, 1 << 20)) for _ in range(max(size >> 20, 1))))
        with tarfile.open(stage.folder / f"{name}.tar.gz", "w:gz", compresslevel=0) as archive:
            archive.add(stage.folder / name, name)

    def start_registry(name):
        port = stage.port()
        settings = {
            "version": 0.1,
            "storage": {"filesystem": {"rootdirectory": str(stage.folder / name)}},
            "http": {"addr": f"127.0.0.1:{port}"},
        }
        stage.start(name, "docker-registry", "serve", stage.write(f"{name}.yaml", json.dumps(settings)), port=port)
        return port

    def push_and_pull(registry):
        image, copy = f"{registry}/team/app:v1", f"{registry}/other/app:v2"
        crane("append", "--oci-empty-base", "--new_tag", image, *(f"--new_layer={name}.tar.gz" for name in LAYERS))
        crane("copy", image, copy)
        # Downloads every layer, and compares it with its digest.
        crane("validate", "--remote", copy)
        return json.loads(crane("manifest", copy)), crane("digest", copy), crane("catalog", registry).split()

    direct = push_and_pull(f"127.0.0.1:{start_registry('direct')}")
    expect(
        "the layers and repositories, without the proxy", (len(direct[0]["layers"]), direct[2]), (3, ["other/app", "team/app"])
    )
    # A registry of its own, since crane skips the layers that a registry has. It builds upload URLs from X-Forwarded-*.
    expect("the image", push_and_pull(f"localhost:{stage.serve_https(start_registry('proxied'))}"), direct)
    return f"pushed, copied and pulled an image of {sum(LAYERS.values()) >> 20} MiB"
