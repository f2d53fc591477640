"""Prints the compact signatures of RFC 7515 and RFC 7520 as JSON. They are read from the tests that jwcrypto installs."""

import importlib
import json

from jwcrypto import tests as rfc7515
from jwcrypto.common import base64url_encode

rfc7520 = importlib.import_module("jwcrypto.tests-cookbook")


def of_appendix(name, is_valid):
    example = getattr(rfc7515, f"{name.replace('.', '')}_example")
    token = ".".join(base64url_encode(example[part]) for part in ["protected", "payload", "signature"])
    key = example["key"] or rfc7515.A1_example["key"]
    return {"name": f"RFC 7515 {name}", "token": token, "key": key, "isValid": is_valid}


def of_cookbook(section, key, is_valid):
    token = getattr(rfc7520, f"JWS_compact_{section.replace('.', '_')}_3")
    return {"name": f"RFC 7520 {section}", "token": token, "key": key, "isValid": is_valid}


# A.4 and 4.3 use ES512, which jsonwebtoken lacks. A.5 is not signed, and E has an unknown critical field.
EXAMPLES = [
    *(of_appendix(name, True) for name in ["A.1", "A.2", "A.3"]),
    *(of_appendix(name, False) for name in ["A.4", "A.5"]),
    {"name": "RFC 7515 E", "token": rfc7515.E_negative, "key": rfc7515.A1_example["key"], "isValid": False},
    of_cookbook("4.1", rfc7520.RSA_Public_Key_3_3, True),
    of_cookbook("4.2", rfc7520.RSA_Public_Key_3_3, True),
    of_cookbook("4.3", rfc7520.EC_Public_Key_3_1, False),
    of_cookbook("4.4", rfc7520.Symmetric_Key_MAC_3_5, True),
]

if __name__ == "__main__":
    print(json.dumps(EXAMPLES))
