"""Makes tokens that are nearly right. The seed decides every mutation; the keys and some signatures are new in each run."""

import base64
import hashlib
import hmac
import json
import random
from dataclasses import dataclass

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa
from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature

ISSUER, AUDIENCE = "https://issuer.test", "shop"
# Both are so far from the present that no verdict depends on the moment.
PAST, FUTURE = 1_000_000_000, 4_000_000_000
RSA = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"]
HMAC = ["HS256", "HS384", "HS512"]
ALGORITHMS = [*RSA, *HMAC, "ES256", "ES384", "EdDSA"]

HEADER_NAMES = ["alg", "kid", "typ", "cty", "crit", "b64", "zip", "enc", "jku", "jwk", "x5u", "x5c", "x5t", "url"]
HEADER_NAMES += ["nonce", "other", "ALG"]
CLAIM_NAMES = ["iss", "sub", "aud", "exp", "nbf", "iat", "jti", "scope", "other", "EXP"]
# Values in JSON, or in something near it.
ANY = [
    *["null", "true", "false", "0", "-1", "1.5", "-0", "1e999", "NaN", "Infinity", "01", "18446744073709551616"],
    *['""', '"a"', r'"\ud800"', r'"\u0000"', '"é"', r'"a\r\nb"', '"https://keys.test/"'],
    *["[]", "{}", "[[]]", "[null]", '["a"]', '{"a":1}', "[" * 130 + "]" * 130],
]
TIMES = [it.format(time) for time in [PAST, FUTURE] for it in ["{}", "{}.5", "{}e0", '"{}"', "[{}]", "-{}", "{}000"]]


def near(text):
    """Returns the JSON of a text, of others that resemble it, and of lists with it."""
    values = [text, text.upper(), text + "/", text + " ", text[:-1], text + "\0", [text], ["a", text], [text, 1]]
    return [*map(json.dumps, [*values, [[text]], {text: 1}]), f'"\\u{ord(text[0]):04x}{text[1:]}"']


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=")


def number(value, size=0):
    return encode(value.to_bytes(size or (value.bit_length() + 7) // 8, "big")).decode()


@dataclass
class Key:
    private: object
    jwk: dict
    # Those that it can sign with, even if its JWK allows fewer.
    algorithms: list

    def sign(self, algorithm, message):
        if algorithm == "EdDSA":
            return self.private.sign(message)
        if algorithm in HMAC:
            return hmac.digest(self.private, message, f"sha{algorithm[2:]}")
        digest = getattr(hashes, f"SHA{algorithm[2:]}")()
        if algorithm in RSA:
            pss = padding.PSS(padding.MGF1(digest), digest.digest_size)
            return self.private.sign(message, pss if algorithm[0] == "P" else padding.PKCS1v15(), digest)
        halves = decode_dss_signature(self.private.sign(message, ec.ECDSA(digest)))
        return b"".join(half.to_bytes(self.private.key_size // 8, "big") for half in halves)

    def published(self):
        """Returns what a verifier that confuses algorithms would take for the secret of an HMAC."""
        if isinstance(self.private, bytes):
            return b""
        form = serialization.PublicFormat.SubjectPublicKeyInfo
        return self.private.public_key().public_bytes(serialization.Encoding.PEM, form)


def make_keys():
    keys = []
    for fields in [{"kid": "rsa"}, {"kid": "pss", "alg": "PS256", "use": "sig"}]:
        private = rsa.generate_private_key(65537, 2048)
        modulus = number(private.public_key().public_numbers().n)
        keys.append(Key(private, {"kty": "RSA", "n": modulus, "e": "AQAB", **fields}, RSA))
    for curve in [ec.SECP256R1(), ec.SECP384R1()]:
        private, bits = ec.generate_private_key(curve), curve.key_size
        point = private.public_key().public_numbers()
        fields = {"crv": f"P-{bits}", "x": number(point.x, bits // 8), "y": number(point.y, bits // 8)}
        keys.append(Key(private, {"kty": "EC", "kid": f"p{bits}", **fields}, [f"ES{bits}"]))
    private = ed25519.Ed25519PrivateKey.generate()
    point = encode(private.public_key().public_bytes_raw()).decode()
    keys.append(Key(private, {"kty": "OKP", "kid": "ed", "crv": "Ed25519", "x": point}, ["EdDSA"]))
    secret = hashlib.sha512(b"a secret for tests").digest()
    keys.append(Key(secret, {"kty": "oct", "kid": "mac", "k": encode(secret).decode()}, HMAC))
    return keys


class Generator:
    def __init__(self, keys, seed):
        self.keys, self.random, self.signatures = keys, random.Random(seed), {}
        names = [key.jwk["kid"] for key in keys]
        self.values = {
            "alg": [json.dumps(it) for it in [*ALGORITHMS, "none", "None", "hs256", "ES512", "RSA-OAEP"]],
            "kid": [*map(json.dumps, names), *near("rsa")],
            "crit": ['["b64"]', '["exp"]', '["kid"]', '"b64"'],
            "jwk": [json.dumps(key.jwk) for key in keys],
            "typ": ['"JWT"', '"at+jwt"'],
            "iss": near(ISSUER),
            "aud": near(AUDIENCE),
            **dict.fromkeys(["exp", "nbf", "iat"], TIMES),
        }

    def token(self, signs_again):
        """Returns a mutated token. Unless it `signs_again`, the signature is that of the token before the mutation."""
        choose = self.random.choice
        key = choose(self.keys)
        algorithm = choose(key.algorithms)
        header = [("alg", f'"{algorithm}"'), ("kid", f'"{key.jwk["kid"]}"')][: choose([1, 2, 2, 2])]
        claims = [("iss", f'"{ISSUER}"'), ("aud", f'"{AUDIENCE}"'), ("exp", str(FUTURE)), ("sub", '"ada"')]
        original = b".".join(encode(self.text(it)) for it in [header, claims])
        # The members, the JSON, the encoded parts and the signature.
        levels = [choose("mmmmmjjes" if signs_again else "mjeesss") for _ in range(choose([1, 1, 1, 2, 3]))]
        for _ in range(levels.count("m")):
            self.change_members(*choose([(header, HEADER_NAMES), (claims, CLAIM_NAMES)]))
        parts = [self.text(header), self.text(claims)]
        for _ in range(levels.count("j")):
            at = choose([0, 1])
            parts[at] = self.change_json(parts[at])
        message = b".".join(map(encode, parts))
        for _ in range(levels.count("e")):
            message = self.change_encoded(message)
        if signs_again:
            signature = self.sign_again(key, algorithm, dict(header).get("alg", "").strip('"'), message)
        else:
            known = (key.jwk["kid"], original)
            signature = self.signatures[known] = self.signatures.get(known) or key.sign(algorithm, original)
        encoded = encode(signature)
        for _ in range(levels.count("s")):
            encoded = choose([self.change_encoded(encoded), encode(self.change_signature(signature))])
        # HTTP removes white space around a value.
        return (message + b"." + encoded).strip()

    def sign_again(self, key, algorithm, stated, message):
        if stated in key.algorithms:
            return key.sign(self.random.choice([stated] * 19 + [algorithm]), message)
        if stated in HMAC:
            return hmac.digest(key.published(), message, f"sha{stated[2:]}")
        if stated.lower() == "none":
            return b""
        # One curve with the hash of the other.
        return key.sign(stated if {stated, algorithm} == {"ES256", "ES384"} else algorithm, message)

    @staticmethod
    def text(members):
        return ("{" + ",".join(f'"{name}":{value}' for name, value in members) + "}").encode()

    def change_members(self, members, names):
        choose = self.random.choice
        name = choose([*names, *(name for name, _ in members)])
        value = choose(choose([ANY, self.values.get(name, ANY), self.values.get(name, ANY)]))
        action = choose(["set"] * 16 + ["repeat", "remove"] * 4 + ["shuffle", "pad"])
        if action in {"set", "remove"}:
            members[:] = [it for it in members if it[0] != name]
        if action in {"set", "repeat"}:
            members.insert(self.random.randint(0, len(members)), (name, value))
        if action == "shuffle":
            self.random.shuffle(members)
        if action == "pad":
            members.append(("padding", f'"{"a" * self.random.randint(11_500, 12_500)}"'))

    def change_json(self, text):
        wrapped = [b" " + text, text + b"\r\n", b"\xef\xbb\xbf" + text, b"[" + text + b"]", text + text]
        spelled = [text.replace(b":", b" :\t"), text.replace(b'"a', b'"\\u0061'), text.replace(b'"', b"'")]
        wide = text.decode("latin-1").encode("utf-16")
        edited = self.edit(text, b'{}[]",:\\ \t\0019.e-a\x7f\xc3\xff')
        return self.random.choice([*wrapped, *spelled, wide, *[edited] * 12])

    def change_encoded(self, text):
        last = text[:-1] + bytes([text[-1] + 1]) if text[-1:].isalnum() else text
        others = [text + b"=" * (-len(text.split(b".")[-1]) % 4), text + b"=", text + b".", last, b"", text[1:]]
        standard = text.replace(b"-", b"+").replace(b"_", b"/")
        return self.random.choice([*others, standard, *[self.edit(text, b"AQgw_-+/=. %~\xc3")] * 7])

    def change_signature(self, signature):
        half, zeros = len(signature) // 2, bytes(len(signature))
        flipped = int.from_bytes(signature, "big") ^ (1 << self.random.randrange(8 * len(signature) or 1))
        others = [b"", zeros, signature[:half], signature[:-1], signature + b"\0", b"\0" + signature]
        swapped, padded = signature[half:] + signature[:half], b"\0" + signature[:half] + b"\0" + signature[half:]
        return self.random.choice([*others, swapped, padded, *[flipped.to_bytes(len(signature) or 1, "big")] * 4])

    def edit(self, text, alphabet):
        """Inserts, replaces or removes one byte."""
        at, new = self.random.randint(0, len(text)), bytes([self.random.choice(alphabet)])
        inserted, removed = self.random.choice([(new, 0), (new, 1), (b"", 1)])
        return text[:at] + inserted + text[at + removed :]
