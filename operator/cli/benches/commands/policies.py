"""Writes AccessPolicies with long lists, for the application that gets the timed requests, and the headers that pass them."""

import base64
import hmac
import json
from pathlib import Path

import inputs

# The most values of one condition.
MAX_VALUES = 256
SIGNING_KEY = b"a key of thirty-two bytes or more"
ISSUER = "https://issuer.test"
METADATA = {"name": "long", "namespace": inputs.team(inputs.REQUESTED)}


def encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def api_key(index: int) -> str:
    return f"{index:032x}"


def bearer() -> str:
    """Returns a token with 100 groups, of which only the last is allowed."""
    claims = {"iss": ISSUER, "sub": "ada", "exp": 2**32, "groups": [*(f"other{it}" for it in range(99)), "group0"]}
    signed = ".".join(encoded(json.dumps(part).encode()) for part in [{"alg": "HS256"}, claims])
    return f"Bearer {signed}.{encoded(hmac.digest(SIGNING_KEY, signed.encode(), 'sha256'))}"


def rules(kind: str, condition: dict[str, str], values: list[str]) -> list[object]:
    """Returns as many rules as the values need. The first value is in the last rule."""
    starts = reversed(range(0, len(values), MAX_VALUES))
    return [{kind: [{**condition, "anyOf": values[start : start + MAX_VALUES]}]} for start in starts]


def write(path: Path, spec: dict[str, object], secret: dict[str, str] | None = None) -> None:
    target = {"group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": f"app{inputs.REQUESTED}"}
    policy = {"apiVersion": "postern.dev/v1alpha1", "kind": "AccessPolicy", "metadata": METADATA, "spec": {"targetRefs": [target], **spec}}
    secrets = [{"apiVersion": "v1", "kind": "Secret", "metadata": METADATA, "stringData": secret}] if secret else []
    path.write_text("\n---\n".join(map(json.dumps, [policy, *secrets])))


def write_all(folder: Path, size: int) -> None:
    indexes = range(size)
    write(folder / "networks.yaml", {"addresses": {"deny": [f"10.{it // 128}.{it % 128 * 2}.0/24" for it in indexes]}})
    by_key = {"anyOf": [{"apiKey": {"secretRefs": [{"name": "long"}]}}]}
    write(folder / "keys.yaml", {"authentication": by_key}, {f"client{it}": api_key(it) for it in indexes})
    by_token = {"anyOf": [{"jwt": {"issuer": ISSUER, "keys": {"secretRef": {"name": "long"}}}}]}
    groups = {"allow": rules("claims", {"name": "groups"}, [f"group{it}" for it in indexes])}
    key_set = json.dumps({"keys": [{"kty": "oct", "alg": "HS256", "k": encoded(SIGNING_KEY)}]})
    write(folder / "claims.yaml", {"authentication": by_token, "authorization": groups}, {"jwks": key_set})
    bots = rules("headers", {"name": "User-Agent", "type": "RegularExpression"}, [f"(?i).*bot-{it}/.*" for it in indexes])
    write(folder / "bots.yaml", {"authorization": {"deny": bots}})
