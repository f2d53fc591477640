# A deny-list, written as policies for Envoy are: it reads the pseudo-headers. A rule whose input is missing denies nothing, so a
# gateway that leaves one of them out lets these requests pass.
package envoy.authz

http := input.attributes.request.http

denials contains "the path is private" if startswith(http.headers[":path"], "/open/private")

denials contains "the host is internal" if startswith(http.headers[":authority"], "internal.")

denials contains "nothing may be deleted" if http.headers[":method"] == "DELETE"

denials contains "keys need TLS" if {
	http.headers[":scheme"] == "http"
	startswith(http.headers[":path"], "/open/keys")
}

denials contains "the body drops a table" if contains(http.body, "drop table")
