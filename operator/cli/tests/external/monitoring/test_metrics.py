"""Asks a Prometheus that scrapes Postern what the dashboards and alerts of ingress-nginx, and Flagger, ask.

`DASHBOARDS=FOLDER` also runs every query of the Grafana dashboards there, such as ingress-nginx's `deploy/grafana/dashboards`.
"""

import json
import math
import os
import re
from pathlib import Path
from urllib.parse import urlencode

from rig import INGRESSES, Rig, get, ingress, send, wait_for
from rigs import free_ports

PROMETHEUS = Path(__file__).resolve().parents[5] / "charts/prometheus"
PREFIX = "nginx_ingress_controller_"
CONTROLLER = 'controller_class="k8s.io/ingress-nginx",controller_namespace="shop",controller_pod!=""'
CANARY = 'namespace="shop",ingress="web",canary="shop-next-80"'
# Each query with the range of its only result. `@` stands for the prefix.
QUERIES = {
    f"sum(irate(@requests{{{CONTROLLER}}}[1h]))": (0, math.inf),
    f'sum(rate(@requests{{{CANARY},status!~"5.*"}}[1h])) / sum(rate(@requests{{{CANARY}}}[1h]))': (0.749, 0.751),
    f"sum(rate(@ingress_upstream_latency_seconds_sum[1h])) / sum(rate(@ingress_upstream_latency_seconds_count{{{CANARY}}}[1h]))": (0, 60),
    '@requests{ingress="web",service="api",host="shop.test",path="/api",method="POST",status="404",canary=""}': (2, 2),
    '@requests{ingress="weighted",canary="shop-next-80"}': (2, 2),
    '@requests{ingress="quiet"}': (2, 2),
    r'@requests{path="/a\\.b/(.*)"}': (2, 2),
    '@requests{ingress="files",path="/",service="",status="404"}': (2, 2),
    'histogram_quantile(0.5, sum by (le) (rate(@request_duration_seconds_bucket{ingress="secure"}[1h])))': (0.1, 10),
    'histogram_quantile(0.5, sum by (le) (rate(@response_duration_seconds_bucket{ingress="secure"}[1h])))': (0.1, 10),
    'count(@header_duration_seconds_bucket{ingress="secure",le=~"0.005|2.5|10|10.0|.Inf"})': (4, 4),
    '@request_size_sum{method="POST"} / @request_size_count': (1095, 1095),
    '@response_size_sum{method="POST"} / @response_size_count': (50, 250),
    '(avg by (host) (@ssl_expire_time_seconds{host!="_",secret_name="tls",namespace="shop"}) - time()) / 86400': (4.9, 5),
    f"@config_last_reload_successful{{{CONTROLLER}}} * @success * (@config_hash >= bool 0)": (1, 1),
    "time() - @config_last_reload_successful_timestamp_seconds": (0, 600),
    '@nginx_process_connections{state="active"}': (0, 20),
    "@nginx_process_resident_memory_bytes * @nginx_process_cpu_seconds_total": (1, math.inf),
}


def dashboard_queries(folder: str) -> set[str]:
    """Return the queries with `All` in each variable, except the one that has data only while a configuration is broken."""
    texts = [text for file in Path(folder).glob("*.json") for text in re.findall(r'"expr": (".*")', file.read_text())]
    return {re.sub(r"\$\w+", ".*", json.loads(text)) for text in texts if "== 0" not in text}


class Metrics(Rig):
    def query(self, query: str) -> list[float]:
        response = get(self.prometheus, "/api/v1/query?" + urlencode({"query": query.replace("@", PREFIX)}))
        return [float(series["value"][1]) for series in json.loads(response)["data"]["result"]]

    def traffic(self) -> None:
        """Send requests of which 11 are counted."""
        for status in (200, 200, 200, 500):
            send(self.ports, "GET /", "X-Canary: always", f"X-Status: {status}")
        send(self.ports, "POST /api", "X-Status: 404", body="x" * 1000)
        send(self.ports, "GET /", "X-Sleep: 0.15", host="tls.test", tls=True)
        send(self.ports, "GET /quiet")
        send(self.ports, "GET /a.b/c", host="files.test")
        for host in ("shop.test", "files.test", "weighted.test", "unknown.test"):
            send(self.ports, "GET /", host=host)

    def test_queries_have_data(self) -> None:
        weighted = [ingress("weighted", "weighted.test", {"/": "down"})]
        weighted.append(ingress("all", "weighted.test", {"/": "next"}, canary="true", canary_weight="100"))
        self.write(INGRESSES + weighted, {}, {})
        self.serve()
        # All series exist at the first scrape and then double, so `rate` extrapolates them alike at any speed.
        self.traffic()
        job = {"job_name": "postern", "scrape_interval": "1s", "static_configs": [{"targets": [f"127.0.0.1:{self.admin}"]}]}
        (self.folder / "scrape.yaml").write_text(json.dumps({"scrape_configs": [job]}))
        [self.prometheus] = free_ports(1)
        files = (f"--config.file={self.folder}/scrape.yaml", f"--storage.tsdb.path={self.folder}/data")
        self.start("prometheus", PROMETHEUS, *files, f"--web.listen-address=127.0.0.1:{self.prometheus}", "--log.level=error")
        wait_for("a scrape", lambda: self.query("sum(@requests)") == [11])
        self.traffic()
        wait_for("another scrape", lambda: self.query("sum(@requests)") == [22])
        for query, (least, most) in QUERIES.items():
            with self.subTest(query):
                [value] = self.query(query)
                self.assertTrue(least <= value <= most, value)
        if folder := os.environ.get("DASHBOARDS"):
            queries = dashboard_queries(folder)
            self.assertTrue(queries)
            self.assertEqual([query for query in queries if not any(map(math.isfinite, self.query(query)))], [])
            print(f"{len(queries)} queries of dashboards have data")

    def counts(self) -> dict[tuple[str, str], int]:
        found = re.findall(rf'^{PREFIX}requests.*status="(\w+)".*ingress="(\w+)".* (\d+)$', get(self.admin, "/metrics"), re.MULTILINE)
        return {(name, status): int(count) for status, name, count in found}

    def test_series_are_limited_and_go_with_their_ingress(self) -> None:
        own = {"perHost": False, "timeBucketsMilliseconds": [300, 20], "exclude": [f"{PREFIX}bytes_sent"]}
        telemetry = {"metrics": {"maxSeries": 1, "ingressNginx": own}}
        self.write(INGRESSES, {}, telemetry)
        self.serve()
        send(self.ports, "GET /a.b/c", host="files.test")
        wait_for("the first series", lambda: self.counts() == {("files", "200"): 1})
        for status in range(410, 420):
            send(self.ports, "GET /", f"X-Status: {status}")
        wait_for("an overflow", lambda: self.counts() == {("files", "200"): 1, ("overflow", "4xx"): 10})
        text = get(self.admin, "/metrics")
        self.assertEqual(re.findall(rf'{PREFIX}request_duration.*le="([^"]+)".*"files"', text), ["0.02", "0.3", "+Inf"])
        self.assertNotRegex(text, f'{PREFIX}bytes_sent|host="files')
        self.write(INGRESSES[:-1], {}, telemetry)
        wait_for("the removal", lambda: self.counts() == {("overflow", "4xx"): 10})
