"""Finds the differences between what came of a request at nginx and at Postern.

Everything counts, including every header, except for what this file names. docs/reference/ingress-nginx.md lists the same under
"Differences for all Ingresses", with the reasons. With `--ingress-drop-in`, an exception holds only if `from-ingress` has given a
general verdict with its subject.
"""

import re
from collections.abc import Iterator
from dataclasses import replace
from ipaddress import ip_address, ip_network
from typing import Any

from added import Added, has_all
from client import Exchange, Request
from cluster import EDGE

# They describe one connection or the time.
OF_CONNECTIONS = {"connection", "content-length", "date", "keep-alive", "server", "transfer-encoding", "x-probe"}
# The subjects of the general differences that `aspects`, `wire_aspects` and `masked` leave out.
MASKED = {"paths", "password prompts", "cookies", "redirects", "header names", "error pages"}
SET_BY_PROXIES = r"(x-(original-)?)?forwarded|x-(real-ip|request-id|tenant|user)$"
FRAMING = ("content-length", "transfer-encoding")
# The cookie of the authorization service, as `masked` returns it.
LOGIN_COOKIE = [["session=renewed", "path=/"]]
# They have the target of the request, which Postern normalizes before anything reads it.
SPELLED_TARGETS = {"location", "x-auth-request-redirect", "x-original-uri", "x-original-url", "x-uri"}


def without_page_calls(exchange):
    """Returns an exchange with the status of the error, and without the request for its page, which the body describes.

    Postern's request for the page of a refusal has few headers of the client. So the log cannot match it, and X-Page-Status cannot
    choose its status.
    """
    # The error of a mirror also causes such a request.
    calls = [call for call in exchange.calls if call.role != "errors" or "x-code" not in call.headers]
    status = int(re.search(r" x-code=(\d+)", exchange.body)[1]) if is_page(exchange) else exchange.status
    return replace(exchange, calls=calls, status=status)


def general_outcomes(theirs: Exchange, ours: Exchange) -> Iterator[str]:
    """Yields the subjects of the general differences that explain another outcome of the whole request."""
    request = theirs.request
    if theirs.is_unmatched and ours.status == 404 and not ours.calls and not is_answered_by_choice(theirs):
        # A path that no Ingress has gets 404 at once, without the headers and guards of the host's first Ingress.
        yield "unknown hosts" if theirs.server == "_" and not theirs.ingress else "unmatched paths"
    if theirs.server == "_" and not theirs.ingress and not theirs.is_served and not ours.status and request.scheme == "https":
        # There is no listener for a host that no Ingress names, so the handshake fails.
        yield "unknown server names"
    if theirs.is_unmatched and theirs.status == 204 and 300 < ours.status < 400:
        # Nor does it get that Ingress's response to a preflight.
        yield "unmatched paths"
    is_preflight = request.method == "OPTIONS" and ours.status == 204
    if not theirs.ingress and is_redirect(theirs) and (is_preflight or ours.status == 413) and not ours.is_served:
        # Without the switch, these come before a server-snippet can redirect the request.
        yield "redirects of servers"
    path = request.target.partition("?")[0]
    if "%2F" in path and ours.status in (400, 404) and not ours.is_served:
        # nginx reads %2F as a slash. Postern does not, and refuses the request if that would choose another rule.
        yield "encoded slashes"
    if is_canary_alone(theirs, ours):
        yield "canaries"
    is_guarded = not ours.is_served and (300 < ours.status < 404 or (ours.status == 500 and ours.calls))
    is_early = (theirs.error or theirs.status) in (413, 503)
    if is_early and not theirs.calls and is_guarded:
        # nginx checks Content-Length and the Service's pods before guards and redirects, and Postern after them.
        yield "order of checks"
    is_same_error = theirs.error == ours.status and theirs.is_served == ours.is_served
    if theirs.status == 403 and theirs.is_page_denied and is_page(ours) and is_same_error:
        # An address that is denied for the whole host or controller is denied nginx's error pages, too.
        yield "error pages"


def differences(theirs, ours, added, is_drop_in, allows):
    """Returns nginx's and Postern's value of each aspect that differs. `allows` judges the subject of a general difference."""
    if any(map(allows, general_outcomes(theirs, ours))):
        return {}
    path = theirs.request.target.partition("?")[0]
    before, after = aspects(theirs), aspects(ours)
    if is_drop_in:
        before, after = before | wire_aspects(theirs), after | wire_aspects(ours)
    for role in ("auth", "errors", "mirror"):
        if (f"{role} calls" in before) != (f"{role} calls" in after):
            # The details of a request that only one of the two has made say no more.
            details = [it for it in before | after if it.startswith(f"{role} ") and it != f"{role} calls"]
            before, after = ({name: value for name, value in it.items() if name not in details} for it in (before, after))
    for name in [name for name in before | after if before.get(name) != after.get(name)]:
        values = (name, before.get(name), after.get(name), theirs)
        subjects = (general(*values, path), of_added(*values, added), is_drop_in and general_with_drop_in(*values))
        if any(subject and allows(subject) for subject in subjects):
            before[name] = after[name] = None
    if theirs.status != ours.status or before.get("backend service") != after.get("backend service"):
        # All other differences follow from these.
        before, after = (
            {name: it.get(name) for name in ("status", "backend service", "response location")} for it in (before, after)
        )
    return {name: (before.get(name), after.get(name)) for name in sorted(before | after) if before.get(name) != after.get(name)}


def general(aspect, before, after, theirs, path):
    """Returns the subject of a difference if it is one of those that hold for all Ingresses."""
    role, _, rest = aspect.partition(" ")
    match rest:
        case "header via":
            return before is None and "Via"
        case "header x-request-id":
            return before == ["generated"] and after is None and "request IDs"
        case "header x-original-forwarded-for":
            return after is None and "original addresses"
        case "header content-length" if not theirs.request.size:
            # A POST without a body gets its length.
            return (before, after) == (None, ["0"]) and "empty bodies"
        case "header x-user" if role == "auth":
            # A header that the service may set is removed before the service is asked.
            return after is None and "authorization services"
        case "calls" if role == "auth":
            # The service is asked before the size and the pods are looked at, and also about the path with single slashes.
            is_early = (theirs.error or theirs.status) in (413, 503) and not theirs.calls
            return (is_early or ("//" in path and (before, after) == (1, 2))) and "authorization services"
        case "set-cookie" if theirs.status == 503 and theirs.lacks_pods and not theirs.calls:
            # It is the cookie of that service.
            return before is None and "order of checks"
        case "set-cookie" if theirs.status == 413 and not theirs.calls and (before, after) == (None, LOGIN_COOKIE):
            return "order of checks"
        case "location" if "%2F" in path and before and after:
            # A rewrite in nginx decodes it.
            return normal("/" + before[0].replace("%2F", "/")) == normal("/" + after[0].replace("%2F", "/")) and "encoded slashes"
        case "target" if "%2F" in path and before and after:
            return normal(before.replace("%2F", "/")) == normal(after.replace("%2F", "/")) and "encoded slashes"
    if aspect == "mirror calls" and theirs.is_unmatched:
        # A path that no Ingress has is not mirrored for the host's first Ingress.
        return after is None and "mirrors"
    if aspect == "certificate":
        # A host gets the certificate that any of its Ingresses names, not only the first that has a `tls` section.
        return (before, after) == ("default", "own") and "certificates"
    if theirs.is_unmatched and role == "response" and rest != "location" and not theirs.calls:
        # The redirect of a path that no Ingress has lacks the headers of the host's first Ingress.
        return after is None and ("unknown hosts" if theirs.server == "_" and not theirs.ingress else "unmatched paths")
    if theirs.server == "_" and not theirs.ingress:
        # For a host that no Ingress names, the default backend is asked once, without nginx's headers, limit and error pages.
        is_missing = after is None and role in ("errors", "response") and rest not in ("calls", "location")
        is_replaced = theirs.error and aspect in ("body", "response framing", "response content-type")
        return (is_missing or is_replaced or theirs.status == 413) and "unknown hosts"
    return False


def of_added(aspect: str, before: Any, after: Any, theirs: Exchange, added: Added) -> str | bool:
    """Returns the subject of a difference if a special response has the same added headers as the others of its path."""
    role, _, name = aspect.partition(" ")
    if role != "response":
        return False
    if theirs.error and after is None:
        # A page inherits the server's `add_header` even where the location does not, and by the status that it has itself.
        return has_all(added.of_server, name, before) and "added headers"
    if theirs.error and name == "set-cookie":
        return (before, after) == (None, LOGIN_COOKIE) and "added headers"
    path = normal(theirs.request.target.partition("?")[0])
    is_for_slash = theirs.status == 301 and normal(theirs.headers["location"][0].partition("?")[0]).endswith(path + "/")
    # nginx sends these before it reaches the directives for CORS, and those from another location or from none.
    lacks_cors = (is_for_slash or theirs.status == 413) and name.startswith("access-control-")
    is_elsewhere = theirs.error or is_signing_in(theirs) or not theirs.ingress
    return (lacks_cors or is_elsewhere) and added.are_extra(name, before, after) and "added headers"


def general_with_drop_in(aspect: str, before: Any, after: Any, theirs: Exchange) -> str | bool:
    """Returns the subject of a difference if it is one that the reference lists under "With the drop-in switch"."""
    sent = {name.lower(): [value] for name, value in theirs.request.headers}
    role, _, header = aspect.partition(" header ")
    if role == "auth" and header == "x-forwarded-for":
        return after == next(call.headers["x-real-ip"] for call in theirs.calls if call.role == "auth") and "authorization services"
    if role == "auth" and re.match("(x-(original-)?)?forwarded", header):
        return after == (sent.get(header.replace("original-", "")) if "original-" in header else None) and "authorization services"
    is_behind_proxy = theirs.request.proxied or "x-forwarded-proto" in sent
    if aspect == "response location" and theirs.server.startswith("www.") and before and is_behind_proxy:
        # nginx names the port of the connection or of X-Forwarded-Port, and Postern that of the client.
        scheme, _, target = re.sub(r":\d+", "", before[0], count=1).partition("://")
        port = theirs.request.proxied and theirs.request.proxied[1]
        own = re.sub(r"^[^/?]*", rf"\g<0>:{port}", target) if port else target
        return after == masked("location", [f"{'https' if port == 443 else scheme}://{own}"]) and "redirects"
    if is_behind_proxy and before and after and aspect in ("response location", "auth header x-original-url"):
        # nginx's $scheme is that of the connection, and Postern's that of the client.
        scheme = "https" if theirs.request.proxied else sent["x-forwarded-proto"][0]
        return theirs.status != 308 and after[0] == re.sub(f"^{theirs.request.scheme}:", f"{scheme}:", before[0]) and "schemes behind a proxy"
    return False


def is_untrusted(request: Request, settings: dict[str, str]) -> bool:
    """Returns whether a peer outside of the trusted networks sends forwarding headers, which nginx uses all the same."""
    networks = settings.get("proxy-real-ip-cidr", "0.0.0.0/0").split(",")
    return (
        settings.get("use-forwarded-headers") == "true"
        and any(name.startswith("X-Forwarded-") for name, _ in request.headers)
        and not any(ip_address(request.source) in ip_network(network) for network in networks)
    )


def without_claims(found: dict[str, Any], ours: Exchange) -> dict[str, Any]:
    """Returns the differences that remain although Postern goes by the scheme and the address of the connection."""
    request = ours.request
    expected = {" header x-forwarded-for": [request.source]}
    if request.scheme == "http" and ("X-Forwarded-Proto", "https") in request.headers:
        if is_redirect(ours) and ours.headers["location"][0].startswith(f"https://{request.host}"):
            return {}
        expected |= {f" header {name}": ["http"] for name in ("x-forwarded-proto", "x-forwarded-scheme", "x-scheme")}
        # The redirects to `www` and to the sign-in page name the scheme.
        urls = found.get("response location", [None])[0] or []
        expected["response location"] = masked("location", [re.sub(r"^https(?=://[^/]*:80)|(?<==)https", "http", url) for url in urls])
    return {
        name: (before, after)
        for name, (before, after) in found.items()
        if not any(name.endswith(end) and after == value for end, value in expected.items())
    }


def is_answered_by_choice(exchange):
    """Returns whether a default backend or a redirect that an Ingress has asked for was the response, and no guard."""
    return exchange.body.startswith("pod ") or (300 <= exchange.status < 400 and not is_signing_in(exchange))


def is_canary_alone(theirs, ours):
    """Returns whether a canary has served a request for a Service without pods, for which nginx has nothing but 503.

    With a default backend, nginx uses the canary too, and gives it the headers that describe the error.
    """
    services = {call.facts["service"] for call in ours.calls if call.role == "backend"}
    is_of_canary = bool(services) and all(service.endswith("-canary") for service in services)
    return theirs.lacks_pods and is_of_canary and (theirs.is_served or (theirs.error or theirs.status) == 503)


def is_page(exchange):
    """Returns whether the body is an error page of a Service. It names the pod, and the error that the pod was told."""
    return exchange.body.startswith("pod ") and " x-code=" in exchange.body


def is_redirect(exchange):
    """Returns whether the proxy has redirected the request without asking any service."""
    return 300 < exchange.status < 400 and not exchange.calls


def is_signing_in(exchange):
    return exchange.status == 302 and not exchange.is_served and "/start?" in exchange.headers["location"][0]


def aspects(exchange):
    found = {"status": exchange.status, "certificate": exchange.certificate}
    # The proxies' own error pages differ.
    is_of_pod = exchange.body.startswith("pod ")
    ignored = OF_CONNECTIONS | (set() if is_of_pod else {"content-type"})
    found["body"] = exchange.body if is_page(exchange) else is_of_pod
    found |= {f"response {name}": masked(name, values) for name, values in exchange.headers.items() if name not in ignored}
    for role in {call.role for call in exchange.calls}:
        calls = [call for call in exchange.calls if call.role == role]
        found[f"{role} calls"] = len(calls)
        found |= {f"{role} {name}": value for name, value in calls[-1].facts.items()}
        if role == "backend" and exchange.request.size:
            found["backend framing"] = [calls[-1].headers.get(name) for name in ("content-length", "transfer-encoding")]
        found[f"{role} target"] = normal(calls[-1].facts["target"])
        found |= {
            f"{role} header {name}": masked(name, it) for name, it in calls[-1].headers.items() if name not in OF_CONNECTIONS
        }
    return found


def wire_aspects(exchange: Exchange) -> dict[str, object]:
    """Returns what only `--ingress-drop-in` has to reproduce: the remaining headers, the case of the client's, and all framing."""
    found = {"response server": exchange.headers.get("server"), "response date": len(exchange.headers.get("date", []))}
    if exchange.body.startswith("pod ") and not is_page(exchange):
        found["response framing"] = [exchange.headers.get(name) for name in FRAMING]
    passed = {name.lower() for name, _ in exchange.request.headers if not re.match(SET_BY_PROXIES, name.lower())}
    for call in exchange.calls:
        if call.role == "backend":
            found |= {f"backend header {name}": call.headers.get(name) for name in OF_CONNECTIONS - {"x-probe"}}
            found |= {f"backend header {name.lower()} spelled": name for name in call.names if name.lower() in passed}
    return found


def masked(name, values):
    """Hides what is random or follows the clock, and the order of cookies and of their attributes."""
    if name == "x-request-id":
        return [re.sub(r"^[0-9a-f]{32}$", "generated", value) for value in values]
    if name == "www-authenticate":
        return [value.removesuffix(', charset="UTF-8"').replace('"Restricted"', '""') for value in values]
    if name == "cache-control":
        # Postern keeps shared caches from storing the cookies of a login.
        return [value for value in values if value != 'private="set-cookie"'] or None
    if name == "location":
        values = [re.sub(r"^(?:(https://[^/:]*):443|(http://[^/:]*):80)(?=/|$)", r"\1\2", value) for value in values]
    if name in SPELLED_TARGETS:
        return [re.sub(r"^(\w+://[^/]*)?(/.*)", lambda it: (it[1] or "") + normal(it[2]), value) for value in values]
    if name == "set-cookie":
        values = [re.sub(rf"^{SESSION_COOKIES}[^;]*|(Expires)=[^;]*", r"\1\2=", value) for value in values]
        return sorted([pair, *sorted(it.lower() for it in attributes)] for pair, *attributes in (it.split("; ") for it in values))
    return values


def normal(target):
    """Returns a target in the spelling that Postern forwards, with single slashes. nginx forwards others unless it rewrites them.

    docs/internals/design/routing.md#path-normalization has the reason.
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


def server_of(theirs: Exchange) -> str:
    """Returns the host of the server that nginx has chosen, as an Ingress spells it."""
    return re.sub(r"^~\^.*?\)\\", "*", theirs.server or theirs.request.host).replace("\\", "").removesuffix("$")


def announcements(running, proxy, theirs):
    """Returns the verdicts `changed` and `unsupported` about the Ingress or the host that nginx has given a request to."""
    request, server = theirs.request, server_of(theirs)
    hosts = {"" if server == "_" else running.controller.www_redirects().get(server, server)}
    neighbors = {it.key for it in running.cluster.ingresses if hosts & set(it.hosts)}

    def is_about(verdict):
        if verdict["subject"].startswith("host *.") and request.host.endswith(verdict["subject"].removeprefix("host *")):
            return True
        if server == "_" and not theirs.ingress and verdict["subject"].endswith(" of /"):
            # The oldest Ingress gets the verdicts about the default backend, whichever hosts it has.
            return True
        is_of_host = verdict["subject"].startswith("host ") or bool(re.search(OF_HOSTS, verdict["subject"]))
        is_responsible = verdict["ingress"] in (theirs.ingress, f"{EDGE}/controller")
        return is_responsible or (verdict["ingress"] in neighbors and (is_of_host or not theirs.ingress))

    return [it for it in running.verdicts[proxy] if it["verdict"] in ("changed", "unsupported") and is_about(it)]


# Annotations that act on the paths of other Ingresses, too.
OF_HOSTS = r"server-snippet|server-alias|auth-tls-|ssl-passthrough|app-root|canary"
SESSION_COOKIES = r"(INGRESSCOOKIE|route)="
# What a verdict `changed` can announce, by its subject. A verdict about a cookie excuses no other status.
ANNOUNCED = {
    r"mirror-target": r"mirror (sni|header (host|authorization|forwarded|proxy|x-(original-)?forwarded-[a-z]+|x-request-id|x-real-ip|x-user|x-email))$",
    r"connection-proxy-header": r"backend header connection$",
    r"mirror-request-body": r"mirror size$",
}


def of_error_pages(messages: list[str], snippet: str, theirs: Exchange, ours: Exchange) -> list[str]:
    """Returns the aspects that the verdicts about error pages announce. The Service and the error that it is told must be the same."""
    if not is_page(theirs):
        # Without a default backend, nginx asks a server of its own, whose 404 becomes 500 if the ConfigMap has a page for it.
        error = theirs.error or (theirs.is_unmatched and theirs.status == 500 and 404)
        is_unknown = any(message.startswith("error responses are not replaced") for message in messages)
        is_returned = not ours.calls and (not theirs.ingress or f"return {error}" in snippet)
        is_original = ours.status == error and not is_page(ours)
        return (["response |body|status"] * is_unknown + ["status"] * is_returned) * is_original
    if (not theirs.ingress or f"return {theirs.status}" in snippet) and not ours.calls and not is_page(ours):
        # A snippet has returned the status.
        return ["body", "response content-type$"]
    # nginx has no names yet when it refuses a body.
    compared = None if theirs.ingress and theirs.status != 413 else 3
    return ["body"] * (theirs.body.split()[:compared] == ours.body.split()[:compared])


def of_two_logins(theirs: Exchange, ours: Exchange) -> list[str]:
    """Returns the aspects of a refusal that the verdict about `satisfy: any` announces. The cookie decides what the service says."""
    cookie = dict(ours.request.headers).get("Cookie", "")
    if "session=banned" in cookie and is_signing_in(theirs) and ours.status == 401 and "www-authenticate" in ours.headers:
        return ["status|response location"]
    has_failed = bool(re.search("session=(broken|moved)", cookie)) and ours.status == 500
    lacks_prompt = has_failed and "www-authenticate" not in ours.headers
    has_asked = theirs.status in (401, 500) and theirs.headers.get("www-authenticate", [""])[0].startswith("Basic ")
    return ["status|response www-authenticate"] * (lacks_prompt and has_asked and not theirs.is_served)


def unannounced(found, verdicts, snippet, theirs, ours, is_drop_in):
    """Returns those of the differences that no verdict has announced. `snippet` is the configuration-snippet of the location."""
    if ours.is_served and not theirs.is_served and not is_canary_alone(theirs, ours):
        # No verdict excuses this.
        return {"SERVED, though nginx refuses": (theirs.status, ours.status)}
    is_to_https = ours.status in (301, 308) and ours.headers["location"][0].startswith("https://")
    is_closed = not ours.calls and (ours.status == 500 or is_to_https)
    if is_closed and any(it["verdict"] == "unsupported" for it in verdicts):
        return {}
    subjects = [it["subject"] for it in verdicts if it["verdict"] == "changed"]
    excused = [aspect for subject, aspect in ANNOUNCED.items() if any(re.search(subject, it) for it in subjects)]
    extra = [f"{name}$" for name, (before, _) in found.items() if name.startswith("response ") and before is None]
    if any(subject.endswith("/enable-cors") for subject in subjects):
        excused += [aspect for aspect in extra if aspect.startswith("response access-control-")]
    if any("auth-tls-" in it for it in subjects):
        # Postern ends the handshake where nginx responds with 400, and sends none of these headers.
        excused += [""] * (theirs.status == 400 and not theirs.calls and not ours.status)
        excused += [f"{name}$" for name, (_, after) in found.items() if " header ssl-client-" in name and after is None]
    if any(re.search("affinity|session-cookie-", it) for it in subjects) and "response set-cookie" in found:
        before, after = ([it for it in cookies or [] if not re.match(SESSION_COOKIES, it[0])] for cookies in found["response set-cookie"])
        excused += ["response set-cookie"] * (before == after)
    if any("mirror-target" in it for it in subjects):
        excused += ["mirror calls"] * theirs.lacks_pods
        # The mirror lacks the client's copy of a header that the ConfigMap or the snippet sets.
        written = [f"mirror header {name.lower()}" for name in ("X-Tenant", *re.findall(r"proxy_set_header (\S+)", snippet))]
        excused += [f"{name}$" for name in written if name in found and found[name][1] is None]
    if any(it.endswith("/satisfy") for it in subjects):
        excused += of_two_logins(theirs, ours)
    sent = {name.lower(): value for name, value in ours.request.headers}
    if any("use-forwarded-headers" in it for it in subjects) and any(it.startswith("x-forwarded-") for it in sent):
        # The Gateways of the test trust no proxy.
        excused.append(r"(backend|auth|mirror|errors) header x-(forwarded-|real-ip|scheme|original-url)|response location")
        excused += [""] * (is_to_https and not ours.calls and sent.get("x-forwarded-proto") == "https")
    if is_redirect(theirs) and any(it.startswith("redirects of") for it in subjects):
        # A guard comes before the redirect. It either refuses the request, or leaves the same redirect with its cookies.
        is_refused = ours.status in (401, 403, 500, 503) or is_signing_in(ours)
        excused.append("" if is_refused else "auth calls|response (set-cookie|cache-control)")
    messages = [it["message"] for it in verdicts if it["verdict"] == "changed"]
    if any(re.search("custom-http-errors|default-backend", it) for it in subjects):
        excused += of_error_pages(messages, snippet, theirs, ours)
        if is_page(theirs) and is_page(ours) and not is_drop_in:
            # The response keeps the backend's headers, and is not cached.
            excused += ["response (cache-control|vary)$", *extra]
    domains = [it.removeprefix("host *") for it in subjects if it.startswith("host *.")]
    is_nested = any("." in ours.request.host.removesuffix(it) for it in domains if ours.request.host.endswith(it))
    if is_nested and ours.status == 404 and not ours.calls and any(it.startswith("nested subdomains") for it in messages):
        return {}
    if any(it.startswith("spec.tls does not list") for it in messages):
        excused.append("certificate")
        if is_to_https and "http" in (ours.request.scheme, sent.get("x-forwarded-proto")) and any("server-alias" in it for it in subjects):
            return {}
    if is_page(ours) and not theirs.error and any("error pages of the ConfigMap apply" in it for it in messages):
        excused.append("response |body")
    cause = "a 401 of the backend" if theirs.is_served else "clients without a valid password"
    if found.get("status") == (302, 401) and any(message.startswith(cause) for message in messages):
        excused.append("status|response location")
    return {name: values for name, values in found.items() if not any(re.match(aspect, name) for aspect in excused)}
