"""rclone stores objects in MinIO. Signatures cover the host, path and query, so any change of a request is refused."""

import hashlib
import json
import random

from stage import expect

# Each name has characters that a proxy might decode, encode or normalize.
NAMES = [
    "plain",
    "with space",
    "a+b=c&d",
    "100%",
    "%2F",
    "café/日本語",
    "semi;colon",
    "what?#",
    "~tilde(1)*",
    "{x}[y]",
    "dots../..x",
]
MULTIPART_BYTES = 40 << 20


def check(stage):
    generator = random.Random(3)
    files = {name: generator.randbytes(1000) for name in NAMES} | {
        "empty": b"",
        "multipart": generator.randbytes(MULTIPART_BYTES),
    }
    for name, content in files.items():
        path = stage.folder / "source" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)

    port, user, password = stage.port(), "applications", "applications-password"
    settings = {"MINIO_ROOT_USER": user, "MINIO_ROOT_PASSWORD": password, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"}
    stage.start("minio", "minio", "server", "--quiet", f"--address=127.0.0.1:{port}", "data", port=port, env=settings)
    stage.run("curl", "-fsS", "--retry", "30", "--retry-delay", "1", f"http://127.0.0.1:{port}/minio/health/cluster")

    def store_and_read(url, bucket):
        remote = {"TYPE": "s3", "PROVIDER": "Minio", "ENDPOINT": url, "ACCESS_KEY_ID": user, "SECRET_ACCESS_KEY": password}

        def rclone(*arguments):
            # A retry would hide a request that the proxy has broken.
            options = [
                "--retries=1",
                "--low-level-retries=1",
                "--s3-upload-cutoff=8M",
                "--s3-list-chunk=3",
                f"--ca-cert={stage.ca}",
            ]
            return stage.run(
                "rclone", *options, *arguments, env={f"RCLONE_CONFIG_S3_{name}": value for name, value in remote.items()}
            )

        def objects():
            listed = json.loads(rclone("lsjson", "--recursive", "--files-only", f"s3:{bucket}"))
            return {it["Path"]: it["Size"] for it in listed}

        rclone("copy", "source", f"s3:{bucket}")
        rclone("check", "--download", "source", f"s3:{bucket}")
        rclone("copyto", f"s3:{bucket}/a+b=c&d", f"s3:{bucket}/copied within")
        presigned = rclone("link", "--expire=1h", f"s3:{bucket}/café/日本語").decode().strip()
        result = {
            "objects": objects(),
            "presigned": hashlib.sha256(stage.run("curl", "-fsS", "--cacert", stage.ca, presigned)).hexdigest(),
            "range": rclone("cat", "--offset=9000000", "--count=16", f"s3:{bucket}/multipart"),
        }
        rclone("delete", f"s3:{bucket}")
        return result | {"left": objects()}

    direct = store_and_read(f"http://127.0.0.1:{port}", "direct")
    expected = {
        "objects": {name: len(content) for name, content in files.items()} | {"copied within": 1000},
        "presigned": hashlib.sha256(files["café/日本語"]).hexdigest(),
        "range": files["multipart"][9000000:9000016],
        "left": {},
    }
    expect("the objects, without the proxy", direct, expected)
    expect("the objects", store_and_read(f"https://localhost:{stage.serve_https(port)}", "proxied"), direct)
    return f"stored, listed, read and deleted {len(direct['objects'])} objects with signed requests"
