"""Django under gunicorn, which takes a body without Content-Length for empty, reads uploads through an Ingress and its conversion."""

import hashlib
import http.client
import json
import random
import threading
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from stage import Stage, expect, manifest, service

HOST = "upload.test"
SIZES = (500, 5_000, 50 << 20)
SLOW_UPLOADS, SLOW_BYTES, SLOW_PARTS, PAUSE_SECONDS = 200, 400_000, 20, 0.6
APPLICATION = """
import hashlib

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path

settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["*"], DATA_UPLOAD_MAX_MEMORY_SIZE=None)
urlpatterns = [path("", lambda request: HttpResponse(f"{len(request.body)} {hashlib.sha256(request.body).hexdigest()}"))]
application = get_wsgi_application()
"""


def receipt(body: bytes) -> str:
    """Returns what the application responds when it has read this body."""
    return f"{len(body)} {hashlib.sha256(body).hexdigest()}"


def upload(stage: Stage, port: int, version: str, body: bytes) -> str:
    """Sends a body from standard input, so that curl does not know its length."""
    return stage.run("curl", "-sS", version, "-T", "-", "-H", f"Host: {HOST}", f"http://127.0.0.1:{port}/", stdin=body).decode()


def slow_uploads(port: int) -> Counter[str]:
    """Counts the outcomes of uploads of which none ends before all have been sent."""
    all_sent = threading.Barrier(SLOW_UPLOADS, timeout=60)

    def parts(body: bytes) -> Iterator[bytes]:
        step = SLOW_BYTES // SLOW_PARTS
        for start in range(0, SLOW_BYTES, step):
            yield body[start : start + step]
            time.sleep(PAUSE_SECONDS)
        all_sent.wait()

    def outcome(seed: int) -> str:
        body = random.Random(seed).randbytes(SLOW_BYTES)
        with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as client:
            try:
                client.request("POST", "/", parts(body), {"Host": HOST})
                response = client.getresponse()
                text = response.read().decode()
            except (OSError, http.client.HTTPException, threading.BrokenBarrierError) as error:
                return repr(error)
        return "whole" if (response.status, text) == (200, receipt(body)) else f"{response.status} {text}"

    with ThreadPoolExecutor(SLOW_UPLOADS) as pool:
        return Counter(pool.map(outcome, range(SLOW_UPLOADS)))


def check(stage: Stage) -> str:
    backend = stage.port()
    stage.write("uploads.py", APPLICATION)
    stage.start("gunicorn", "gunicorn", "--bind", f"127.0.0.1:{backend}", "uploads", port=backend)
    expect("a chunked upload without a proxy", upload(stage, backend, "--http1.1", b"lost"), receipt(b""))

    paths = [{"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "django", "port": {"number": 80}}}}]
    ingress = manifest("Ingress", "uploads", "networking.k8s.io/v1", spec={"rules": [{"host": HOST, "http": {"paths": paths}}]})
    ingress["metadata"]["annotations"] = {"nginx.ingress.kubernetes.io/proxy-body-size": "50m"}
    stage.write("ingress.yaml", json.dumps(ingress))
    stage.write("service.yaml", "\n---\n".join(map(json.dumps, service("django", backend))))
    # Without a default certificate, the host would lose HTTPS, and the command would exit with 1.
    converted = stage.run(stage.postern, "from-ingress", "-f", "ingress.yaml", "--default-certificate", "test/default")
    stage.write("converted.yaml", converted.decode())
    ways = {
        "served": ["-f", "ingress.yaml", "--ingress", "--ingress-annotations"],
        "converted": ["-f", "converted.yaml"],
    }
    for way, flags in ways.items():
        port = stage.port()
        binds = [f"--bind=80=127.0.0.1:{port}", f"--bind=443=127.0.0.1:{stage.port()}"]
        stage.start(way, stage.postern, "serve", "-f", "service.yaml", *flags, *binds, port=port)
        for size in SIZES:
            body = random.Random(size).randbytes(size)
            for version in ("--http1.1", "--http2-prior-knowledge"):
                expect(f"{size} bytes with {version}, {way}", upload(stage, port, version, body), receipt(body))
        expect(f"slow uploads, {way}", slow_uploads(port), {"whole": SLOW_UPLOADS})
        stage.stop(way)
    return f"read uploads without a length of up to 50 MiB, and {SLOW_UPLOADS} slow ones at once, served and converted"
