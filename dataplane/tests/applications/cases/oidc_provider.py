"""Chromium logs in at oidc-provider through the method `oidc` of an AccessPolicy."""

import json
from pathlib import Path

from login import steps
from login.provider import GROUPS, PASSWORD, Provider
from login.site import AUDIENCE, CLIENT, LIFETIME_SECONDS, Site

PROGRAMS = Path(__file__).parent / "oidc_provider_programs"


class OidcProvider(Provider):
    LOGIN, REFRESH, REFUSED_REFRESH = "granted authorization_code", "granted refresh_token", "refused refresh_token"

    def __init__(self, stage, site):
        super().__init__(stage)
        self.issuer = self.origin
        client = {
            "client_id": CLIENT,
            "client_secret": site.client_secret,
            "grant_types": ["authorization_code", "refresh_token"],
            "redirect_uris": [site.callback],
            "post_logout_redirect_uris": [site.after_logout],
        }
        settings = {"port": self.port, "client": client, "audience": AUDIENCE, "seconds": LIFETIME_SECONDS}
        file = stage.write("provider.json", json.dumps(settings | {"groups": GROUPS, "password": PASSWORD}))
        self.log = stage.start("provider", "node", PROGRAMS / "provider.cjs", file, port=self.port)

    def rotate_signing_key(self):
        self.request("POST", "/rotate/signing-key")

    def rotate_refresh_tokens(self):
        self.request("POST", "/rotate/refresh-tokens")


def check(stage):
    site = Site(stage)
    return steps.check(stage, site, OidcProvider(stage, site))
