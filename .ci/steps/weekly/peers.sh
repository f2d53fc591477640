# Postern with other people's servers, libraries and test suites, without a cluster.
steps=(autobahn acme firewall cache-suite replay ingress-nginx health rate-limits tokens model-clients)
covers=(dataplane/tests/{autobahn,cache,firewall,interop,model-clients,rate-limits,tokens} '*/acme/*' '*/replay/*' '*/ingress_nginx/*'
  dataplane/src/{backend/endpoints/health,cache,guards/limits,guards/provider,http/proxy/models,http/proxy/tunnel} e2e/tools.txt)
reads_no_markdown+=(autobahn cache-suite health rate-limits tokens)

# Runs Autobahn's WebSocket cases directly and through `postern serve`. The suite needs Python 2.7, which comes from conda-forge.
autobahn() (
  folder=$(provide conda autobahn)
  programs
  PYTHON2=$folder/bin/python2.7 dataplane/tests/autobahn/run "$POSTERN_PROGRAMS/postern"
)

# Lets `serve --acme` order and renew certificates at Pebble: under load, with failures, and with kills during writes.
acme() (
  programs
  operator/cli/tests/acme/run "$POSTERN_PROGRAMS/postern"
)

# Runs the guide's recipe for ModSecurity with the Core Rule Set, and uploads 1 GiB through it.
firewall() (
  programs
  dataplane/tests/firewall/run "$POSTERN_PROGRAMS/postern"
)

# Runs http-cache-tests against the response cache and nginx.
cache-suite() (
  programs
  dataplane/tests/cache/run "$POSTERN_PROGRAMS/postern"
)

# Replays the logs of nginx, Traefik and Postern under 20 changes, and compares each verdict with the responses of `serve`.
replay() (
  programs
  operator/cli/tests/replay/run "$POSTERN_PROGRAMS/postern"
)

# Sends requests for 500 random sets of Ingresses to nginx, to their conversion, and to the Ingresses served as they are.
ingress-nginx() (
  programs
  operator/cli/tests/external/ingress_nginx/run "$POSTERN_PROGRAMS/postern" --sets 500
)

# Compares the requests that Postern and HAProxy lose when an endpoint fails. Both act on timers, so nothing runs beside it.
health() { linted cargo t --locked --test interop haproxy_failures:: -- --ignored; }

# Compares a rate limit with that of nginx on one schedule, and lets envoyproxy/ratelimit with Redis count for two gateways.
rate-limits() (
  linted cargo t --locked --test interop nginx_limits:: -- --ignored --nocapture
  need redis-server
  programs
  dataplane/tests/rate-limits/run "$POSTERN_PROGRAMS/postern"
)

# Verifies the examples of RFC 7515 and RFC 7520, and compares the verdicts on 100,000 mutated tokens with those of two libraries.
tokens() (
  JWS_EXAMPLES=$(dataplane/tests/tokens/run --examples)
  export JWS_EXAMPLES
  linted cargo t --locked --lib -- --ignored examples_of_rfc
  programs
  dataplane/tests/tokens/run "$POSTERN_PROGRAMS/postern"
)

# Sends requests of OpenAI's and Anthropic's client libraries through the manifests of the guide for model servers.
model-clients() (
  programs
  dataplane/tests/model-clients/run "$POSTERN_PROGRAMS/postern"
)
