// The JSON of the server, as far as the page reads it. `operator/cli/src/cmd/ui` produces it, mostly with the code of `-o json`.

export type Severity = "error" | "warning" | "note";
export type Protection = "open" | "restricted" | "external" | "login" | "closed";
/** A number, or a text such as `53/udp`. */
export type Port = number | string;

export interface Notice {
  severity: Severity;
  fact: string;
  hint?: string;
}

export interface State {
  version: number;
  failure: Notice | null;
  subject: { name: string; against: string | null; isReadOnce: boolean };
  hasTraffic: boolean;
  hasReplay: boolean;
}

export interface Sample {
  caveat?: string;
  method: string;
  url: string;
  headers?: Record<string, string>;
}

// The topology

/** A response of the Gateway itself. */
export interface Reply {
  short: string;
  because: string;
  isFault: boolean;
}

export interface Rule {
  route: string;
  object: string;
  rule?: number;
  match?: number;
  label: string;
  candidate: string;
  hostname: string;
  path?: string;
  conditions?: string;
  filters?: string[];
  protection?: Protection;
  isLimited?: boolean;
  isGenerated?: boolean;
  backends: { backend?: string; percent: number; reply?: Reply }[];
  reply?: Reply;
}

export interface Listener {
  name: string;
  object: string;
  port: Port;
  protocol: string;
  hostname: string;
  clientCertificate?: string;
  rules: Rule[];
}

export interface Backend {
  endpoints?: string[];
  tls?: string;
}

export interface Gateway {
  name: string;
  listeners: Listener[];
  backends: Record<string, Backend>;
}

export interface Unattached {
  object: string;
  namespace: string;
  hostnames: string[];
  reason: string;
  message: string;
  severity: Severity;
}

export interface Topology {
  gateways: Gateway[];
  unattached: Unattached[];
  notices: Notice[];
  outdated: Notice[];
  isPartial: boolean;
  empty?: Notice;
  examples: Sample[];
}

// `postern lint`

export interface Problem extends Notice {
  object: string | null;
  origin: string | null;
  path: string | null;
  /** Routes with the index of a rule. Without any, it is about the whole object. */
  rules: [string, number][];
  listeners: string[];
  /** The addresses of the endpoints that are down. */
  down: string[];
}

export interface Lint {
  problems: Problem[];
  unexamined?: Notice;
}

// `postern policy`

export interface Setting {
  name: string;
  value: unknown;
  description: string[];
  policy?: string;
  level: string;
  isEnforced: boolean;
  overrides?: string[];
}

export interface Limit {
  policy: string;
  target: string;
  name: string;
  description: string[];
}

export interface Applied {
  settings: Setting[];
  backends: { backend: string; settings: Setting[] }[];
  filters: string[];
  access?: {
    protection: Protection;
    policies: { policy: string; replacedBy?: string; isAudit: boolean; checks: string[] }[];
    unmet?: string;
    cause?: string;
  };
  limits?: Limit[];
}

// `postern route`

export interface Answer {
  status?: number;
  reason?: string;
  because: string;
}

export interface Share {
  backend?: string;
  weight: number;
  percent: number;
  filters?: string[];
  forwarded?: { host?: string; path?: string };
  sessionPersistence?: string;
  endpoints?: string[];
  tls?: unknown;
  proxyProtocol?: string;
  settings?: Setting[];
  answer?: Answer;
  picker?: { backend: string; description: string };
  fallback?: Share;
  usesFallback?: boolean;
}

export interface Candidate {
  name: string;
  hostname: string;
  conditions: string;
  outcome: "matched" | "outranked" | "mismatch";
  because?: string;
}

export interface Explained {
  request?: { method: string; url: string; host: string };
  connection?: { port: Port; serverName?: string };
  gateway?: string;
  listener?: { name: string; port: Port; protocol: string; hostname: string; clientCertificate?: string; filters?: string[] };
  candidates: Candidate[];
  winner?: { name: string; beatsTheNextOn?: string };
  access?: { verdict: string; policies: { policy: string; verdict: string; status?: number; because?: string }[] };
  limits?: Limit[];
  filters: string[];
  location?: string;
  backends: Share[];
  timeouts?: string[];
  retry?: string;
  settings?: Setting[];
  responseHeaders?: Record<string, string[]>;
  cache?: { summary: string; key: [string, string][] };
  replaced?: { status: number; policy: string; with: string };
  answer?: Answer;
  refused?: string;
  isServed: boolean;
  trace?: {
    steps: Step[];
    assumptions: string[];
    backendRequest?: { method: string; target: string; headers: [string, string][] };
  };
}

export interface Step {
  step: string;
  removes?: string[];
  sets?: string[];
  host?: string;
  path?: string;
}

export interface Shortlist {
  total: number;
  /** From the most relevant candidate: its index in `candidates`, and its index among all. */
  places: [number, number][];
}

export interface Outcome {
  explained?: Explained;
  shortlist?: Shortlist;
  error?: Notice;
}

export interface Outcomes {
  now: Outcome;
  before?: Outcome;
}

// Details

export interface Details {
  origin?: string;
  conditions: { part: string; type: string; status: string; reason: string; message: string; isHealthy: boolean }[];
  facts: [string, string[]][];
  backends: Share[];
  policy?: Applied;
  example?: Sample;
}

// `postern diff`

export interface Example {
  request?: Sample;
  connection?: { port: Port; serverName?: string };
}

export interface Taken {
  by?: string;
  answer: string[];
}

export interface Reach {
  rules: string[];
  isForUnmatchedRequests: boolean;
  listeners?: string[];
  example?: Example;
}

export interface Headline {
  old?: Protection;
  new: Protection;
  exempted?: { protection: Protection; conditions: string[] };
  mayAdmitMore: boolean;
}

export interface GatewayChanges {
  gateway: string;
  listeners?: { port: Port; hostname: string; old?: string[]; new?: string[] }[];
  changes: { hostname: string; old: Taken; new: Taken; because: string; examples: Example[]; isFolded?: boolean }[];
  settings?: (Reach & { name: string; old?: Setting; new?: Setting; backends?: string[] })[];
  access?: (Reach & Headline & { removed: string[]; added: string[] })[];
  trust?: { subject: string; summary: string; removed: string[]; added: string[] }[];
  others?: { subject: string; summary: string; removed: string[]; added: string[] }[];
  limits?: (Reach & { name: string; old?: Limit; new?: Limit; removed?: string[]; added?: string[] })[];
  undecided?: { port: Port; hostname: string; because: string }[];
}

export interface Diff {
  gateways: GatewayChanges[];
  /** The Gateways and listeners with requests that no rule takes any more. */
  abandoned: [string, string][];
  unexamined?: Notice;
  undecided?: Notice[];
}

// `postern replay`

export interface Verdicts {
  same: number;
  different: number;
  undecided: number;
}

export interface Report {
  lines: Verdicts;
  formats: string[];
  groups: {
    verdict: "different" | "undecided";
    count: number;
    summary: string;
    missing?: string;
    replayed?: string;
    gateway?: string;
    rule?: string;
    because?: string;
    example: Sample & { place: string };
  }[];
  ungrouped: number;
  refusals: { kind: string; of: string; count: number }[];
  rules: (Verdicts & { gateway: string; route: string; index: number; rule: string; generated: boolean })[];
  unreadable: { because: string; count: number; place: string }[];
  incomplete: string[];
}

export interface Replay {
  report?: Report;
  undecided?: Notice[];
  advice?: string | null;
  failure?: Notice;
}

// Live traffic

export interface Series {
  rates: number[];
  errorRates: number[];
  refusalRates: number[];
  hitRates: number[];
  latencies: (number | null)[];
  rate: number;
  requests: number;
  errors: number;
  refusals: number;
  lookups: number;
  hits: number;
  latency: number;
  p99: number | null;
}

export interface Traffic {
  charts: Record<string, Series>;
  unhealthy: Record<string, Record<string, number>>;
  problems: Problem[];
  notices: Notice[];
  requests: {
    time: string;
    method: string;
    host: string;
    path: string;
    status: number | null;
    grpcStatus: string | null;
    isError: boolean;
    reason: string | null;
    client: string | null;
    backend: string | null;
    cache?: string;
    milliseconds: number | null;
    isAmbiguous: boolean;
  }[];
  logFailure: Notice | null;
}
