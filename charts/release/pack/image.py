"""Writes an image for several architectures in the layout of the OCI image specification."""

from archive import compress, sha256, tar, to_json

MEDIA_TYPE = "application/vnd.oci.image."
Descriptor = dict[str, object]


class Layout:
    """Collects one image for each architecture."""

    def __init__(self, labels: dict[str, str], time: int) -> None:
        """Take the labels without their prefix `org.opencontainers.image.`, and the time of all files."""
        self.labels = {f"org.opencontainers.image.{name}": value for name, value in labels.items() if value}
        self.created = labels["created"]
        self.time = time
        self.files = {"oci-layout": to_json({"imageLayoutVersion": "1.0.0"})}
        self.images: list[Descriptor] = []

    def add(self, architecture: str, files: dict[str, bytes]) -> str:
        """Add an image of one layer, and return its digest."""
        layer = tar(files, self.time, scratch_folders=("tmp",))
        platform = {"architecture": architecture, "os": "linux"}
        config = {
            **platform,
            "created": self.created,
            "config": {"Entrypoint": ["/postern"], "User": "65532:65532", "WorkingDir": "/", "Labels": self.labels},
            "rootfs": {"type": "layers", "diff_ids": [f"sha256:{sha256(layer)}"]},
            "history": [{"created": self.created, "created_by": "charts/release/build"}],
        }
        manifest = self._document(
            "manifest.v1+json",
            config=self._blob("config.v1+json", to_json(config)),
            layers=[self._blob("layer.v1.tar+gzip", compress(layer))],
        )
        self.images.append({**manifest, "platform": platform})
        return str(manifest["digest"])

    def finish(self, tag: str) -> tuple[str, bytes]:
        """Return the digest of the index of all images, and the layout as a tar archive."""
        index = self._document("index.v1+json", manifests=self.images)
        tagged = {**index, "annotations": {"org.opencontainers.image.ref.name": tag}}
        top = to_json({"schemaVersion": 2, "mediaType": MEDIA_TYPE + "index.v1+json", "manifests": [tagged]})
        return str(index["digest"]), tar({**self.files, "index.json": top}, self.time)

    def _document(self, kind: str, **fields: object) -> Descriptor:
        return self._blob(kind, to_json({"schemaVersion": 2, "mediaType": MEDIA_TYPE + kind, **fields, "annotations": self.labels}))

    def _blob(self, kind: str, data: bytes) -> Descriptor:
        checksum = sha256(data)
        self.files[f"blobs/sha256/{checksum}"] = data
        return {"mediaType": MEDIA_TYPE + kind, "digest": f"sha256:{checksum}", "size": len(data)}
