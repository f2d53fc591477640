"""Finds the differences between what came of a request at nginx and at Postern.

Everything counts, including every header, except for what this file names with its reason.
"""

import re

# They describe one connection or the time.
OF_CONNECTIONS = {"connection", "content-length", "date", "keep-alive", "server", "transfer-encoding", "x-probe"}


def differences(theirs, ours):
    """Returns nginx's and Postern's value of each aspect that differs."""
    if theirs.is_unmatched and ours.status == 404 and not ours.calls and not is_answered_by_choice(theirs):
        # A path that no Ingress has gets 404 at once, without the headers and guards of the host's first Ingress.
        return {}
    before, after = aspects(theirs), aspects(ours)
    if theirs.status != ours.status or before.get("backend service") != after.get("backend service"):
        # All other differences follow from these.
        before, after = (
            {name: it.get(name) for name in ("status", "backend service", "response location")} for it in (before, after)
        )
    return {name: (before.get(name), after.get(name)) for name in sorted(before | after) if before.get(name) != after.get(name)}


def is_answered_by_choice(exchange):
    """Returns whether a default backend or a redirect that an Ingress has asked for was the response, and no guard."""
    is_signing_in = any(call.role == "auth" for call in exchange.calls)
    return exchange.body.startswith("pod ") or (300 <= exchange.status < 400 and not is_signing_in)


def aspects(exchange):
    found = {"status": exchange.status, "certificate": exchange.certificate}
    # The proxies' own error pages differ.
    is_of_pod = exchange.body.startswith("pod ")
    ignored = OF_CONNECTIONS | (set() if is_of_pod else {"content-type"})
    found["body"] = is_of_pod
    found |= {f"response {name}": masked(name, values) for name, values in exchange.headers.items() if name not in ignored}
    for role in {call.role for call in exchange.calls}:
        calls = [call for call in exchange.calls if call.role == role]
        found[f"{role} calls"] = len(calls)
        found |= {f"{role} {name}": value for name, value in calls[-1].facts.items()}
        found[f"{role} target"] = normal(calls[-1].facts["target"])
        found |= {
            f"{role} header {name}": masked(name, it) for name, it in calls[-1].headers.items() if name not in OF_CONNECTIONS
        }
    return found


def masked(name, values):
    """Hides what is random or follows the clock, and the order of cookies and of their attributes."""
    if name == "x-request-id":
        return [re.sub(r"^[0-9a-f]{32}$", "generated", value) for value in values]
    if name == "set-cookie":
        values = [re.sub(r"^(INGRESSCOOKIE|route)=[^;]*|(Expires)=[^;]*", r"\1\2=", value) for value in values]
        return sorted([pair, *sorted(it.lower() for it in attributes)] for pair, *attributes in (it.split("; ") for it in values))
    return values


def normal(target):
    """Returns a target in the spelling that Postern forwards, with single slashes. nginx forwards others unless it rewrites them.

    docs/internals/decisions/0008-one-path-for-many-spellings.md has the reason.
    """
    path, mark, query = target.partition("?")

    def decoded(escape):
        character = chr(int(escape[1], 16))
        return character if re.fullmatch(r"[A-Za-z0-9._~-]", character) else escape[0].upper()

    segments = []
    parts = re.sub(r"%([0-9a-fA-F]{2})", decoded, path).split("/")[1:]
    for part in parts:
        segments = segments[:-1] if part == ".." else segments + [part] * (part not in ("", "."))
    return "/" + "/".join(segments + [""] * (parts[-1:] in ([""], ["."], [".."]))) + mark + query


def announcements(running, theirs):
    """Returns the verdicts `changed` and `unsupported` about the Ingress or the host that nginx has given a request to."""
    server = re.sub(r"^~\^.*?\)\\", "*", theirs.server).replace("\\", "").removesuffix("$")
    hosts = {"" if server == "_" else running.controller.www_redirects().get(server, server)}
    neighbors = {it.key for it in running.cluster.ingresses if hosts & set(it.hosts)}

    def is_about(verdict):
        is_of_host = verdict["subject"].startswith("host ") or bool(re.search(OF_HOSTS, verdict["subject"]))
        is_responsible = verdict["ingress"] == theirs.ingress
        return is_responsible or (verdict["ingress"] in neighbors and (is_of_host or not theirs.ingress))

    return [it for it in running.verdicts if it["verdict"] in ("changed", "unsupported") and is_about(it)]


# Annotations that act on the paths of other Ingresses, too.
OF_HOSTS = r"server-snippet|auth-tls-|ssl-passthrough|app-root|canary"
# What a verdict `changed` can announce, by its subject. A verdict about a cookie excuses no other status.
ANNOUNCED = {
    r"affinity|session-cookie-": r"response set-cookie",
    r"cors": r"response (access-control-|vary)",
    r"custom-http-errors|default-backend": r"errors header ",
    r"mirror-": r"mirror ",
    r"proxy-cookie-": r"response set-cookie",
    r"proxy-redirect-|-redirect$|app-root": r"response location",
    r"auth-tls-": r"(backend|auth) header ssl-client-",
    r"x-forwarded-prefix": r"backend header x-forwarded-prefix",
}


def unannounced(found, verdicts, theirs, ours):
    """Returns those of the differences that no verdict has announced."""
    if ours.is_served and not theirs.is_served:
        # No verdict excuses this.
        return {"SERVED, though nginx refuses": (theirs.status, ours.status)}
    is_closed = ours.status == 500 and not ours.calls
    if is_closed and any(it["verdict"] == "unsupported" for it in verdicts):
        return {}
    subjects = [it["subject"] for it in verdicts if it["verdict"] == "changed"]
    excused = [aspect for subject, aspect in ANNOUNCED.items() if any(re.search(subject, it) for it in subjects)]
    if not theirs.is_served and not ours.status and any("auth-tls-" in it for it in subjects):
        # Postern ends the handshake where nginx responds with 400.
        excused.append("")
    return {name: values for name, values in found.items() if not any(re.match(aspect, name) for aspect in excused)}
