// Joins the topology with its problems and changes, and applies the filters.
import { covers, splitOnce } from "../lib/format.js";
import { backendId, backendObject, gatewayId, listenerId, objectId, ruleId } from "../lib/selection.js";

/** @import { View } from "../lib/location.js" */
/** @import { Backend, Diff, Gateway, GatewayChanges, Lint, Listener, Problem, Rule } from "../types.js" */
/** @import { Report, Severity, Topology, Unattached, Verdicts } from "../types.js" */

/** @typedef {{ id: string, object: string, severity?: Severity, isChanged?: boolean, replayed?: Verdicts }} Common */
/** @typedef {Common & { kind: "gateway", gateway: Gateway, listeners: ListenerNode[], unrouted?: number }} GatewayNode */
/** @typedef {Common & { kind: "listener", gateway: Gateway, listener: Listener, rules: RuleNode[] }} ListenerNode */
/** @typedef {Common & { kind: "rule", gateway: Gateway, listener: Listener, rule: Rule, position: number }} RuleNode */
/** @typedef {Common & { kind: "backend", gateway: Gateway, name: string, backend: Backend }} BackendNode */
/** @typedef {Common & { kind: "object", unattached?: Unattached }} ObjectNode */
/** @typedef {GatewayNode | ListenerNode | RuleNode | BackendNode | ObjectNode} Node */

/** @typedef {ReturnType<typeof buildGraph>} Graph */
/** @typedef {{ gateways: GatewayNode[], unattached: ObjectNode[] }} Shown */

const ORDER = { error: 0, warning: 1, note: 2 };

/**
 * Returns whether a problem is about one of the listeners of its Gateway or ListenerSet.
 * @param {Problem} issue
 * @param {Listener} listener
 */
const isAboutListener = ({ listeners }, { name }) => listeners.includes(name.replace(/^.*\//, ""));

/** @param {GatewayChanges} changes */
const reachesOf = ({ settings = [], access = [], limits = [] }) => [...settings, ...access, ...limits];

/**
 * Returns the labels of the rules whose requests are handled differently.
 * @param {GatewayChanges} [changes]
 */
function changedRules(changes) {
  if (!changes) return new Set();
  return new Set([...changes.changes.map((change) => change.new.by), ...reachesOf(changes).flatMap((change) => change.rules)]);
}

/**
 * Returns whether the settings of a listener change, or those for its requests that match no rule.
 * @param {Listener} listener
 * @param {GatewayChanges} [changes]
 */
function hasOwnChanges({ name, port, hostname }, changes) {
  if (!changes) return false;
  return (
    changes.listeners?.some((it) => it.port === port && it.hostname === hostname) ||
    reachesOf(changes).some((it) => it.isForUnmatchedRequests && it.listeners?.includes(name))
  );
}

/**
 * @param {Topology} topology
 * @param {Lint} [lint]
 * @param {Diff} [diff]
 * @param {Report} [report]
 * @param {Problem[]} [live] The problems that only data planes know.
 */
export function buildGraph(topology, lint, diff, report, live = []) {
  const issues = [...(lint?.problems ?? []), ...live].sort((one, other) => ORDER[one.severity] - ORDER[other.severity]);
  /** @type {Map<string | null, Problem[]>} By object, and by route and rule. */
  const byObject = new Map();
  for (const issue of issues) {
    for (const key of [issue.object, ...issue.rules.map((rule) => rule.join(" "))]) {
      if (!byObject.has(key)) byObject.set(key, []);
      byObject.get(key)?.push(issue);
    }
  }
  const issuesOf = (/** @type {string} */ object) => byObject.get(object) ?? [];
  const issuesOfRule = (/** @type {Rule} */ { object, route, rule = 0 }) => [
    ...issuesOf(`${route} ${rule}`),
    ...issuesOf(object).filter((it) => it.rules.length === 0),
  ];
  /** @type {Map<string, Node>} */
  const nodes = new Map();
  /** @type {<T extends Node>(node: T) => T} */
  const add = (node) => (nodes.set(node.id, node), node);
  /** @type {Set<string>} */
  const namespaces = new Set(topology.unattached.map((it) => it.namespace));
  const abandoned = new Set(diff?.abandoned.map((names) => listenerId(...names)));

  const gateways = topology.gateways.map((gateway) => {
    const changes = diff?.gateways.find((it) => it.gateway === gateway.name);
    const changed = changedRules(changes);
    for (const [name, backend] of Object.entries(gateway.backends)) {
      const object = backendObject(name);
      const severity = issuesOf(object)[0]?.severity;
      const isChanged = changes?.settings?.some((it) => it.backends?.includes(name));
      add({ kind: "backend", id: backendId(gateway.name, name), object, gateway, name, backend, severity, isChanged });
    }
    const listeners = gateway.listeners.map((listener) => {
      const rules = listener.rules.map((rule, index) => {
        const { object } = rule;
        const [issue] = issuesOfRule(rule);
        // A problem of the whole route need not fail the requests of this rule.
        const severity = rule.protection === "closed" ? "error" : issue && (issue.rules.length > 0 ? issue.severity : "warning");
        namespaces.add(namespaceOf(rule));
        const id = ruleId(gateway.name, listener.name, rule);
        const hasChangedBackend = rule.backends.some(({ backend = "" }) => nodes.get(backendId(gateway.name, backend))?.isChanged);
        const isChanged = changed.has(rule.label) || hasChangedBackend;
        return add({ kind: "rule", id, object, gateway, listener, rule, position: index + 1, severity, isChanged });
      });
      const { object } = listener;
      const severity = issuesOf(object).find((it) => isAboutListener(it, listener))?.severity;
      const id = listenerId(gateway.name, listener.name);
      const isChanged = abandoned.has(id) || hasOwnChanges(listener, changes);
      return add({ kind: "listener", id, object, gateway, listener, rules, severity, isChanged });
    });
    const object = `Gateway ${gateway.name}`;
    return add({
      kind: "gateway",
      id: gatewayId(gateway.name),
      object,
      gateway,
      listeners,
      severity: issuesOf(object)[0]?.severity,
      isChanged: Boolean(changes),
    });
  });
  const unattached = topology.unattached.map((unattached) => {
    const { object, severity } = unattached;
    return add({
      kind: "object",
      id: objectId(object),
      object,
      unattached,
      severity: severity === "note" ? undefined : severity,
    });
  });
  if (report) addReplay(gateways, report);
  const hasGenerated = [...nodes.values()].some((node) => node.kind === "rule" && node.rule.isGenerated);
  return { gateways, unattached, nodes, issues, issuesOf, issuesOfRule, hasGenerated, namespaces: [...namespaces].sort() };
}

/**
 * Gives each rule its logged requests, and each Gateway the different ones that no rule would take.
 * @param {GatewayNode[]} gateways
 * @param {Report} report
 */
function addReplay(gateways, { lines, rules, groups }) {
  // A log of which nothing is decided does not show that a rule has no traffic.
  const known = rules.filter((rule) => lines.same + lines.different + rule.undecided > 0);
  const counts = new Map(known.map((rule) => [`${rule.gateway} ${rule.route} ${rule.index}`, rule]));
  for (const node of gateways) {
    const { name } = node.gateway;
    const lost = groups.filter(({ gateway, rule, verdict }) => gateway === name && !rule && verdict === "different");
    node.unrouted = lost.reduce((sum, group) => sum + group.count, 0);
    for (const row of node.listeners.flatMap((listener) => listener.rules)) {
      row.replayed = counts.get(`${name} ${row.rule.route} ${row.rule.rule}`);
    }
  }
}

/** @param {Rule} rule */
const namespaceOf = ({ route }) => route.split("/")[1];

/**
 * Returns the hostname that a rule serves on its listener.
 * @param {RuleNode} node
 */
export const hostnameOf = ({ rule, listener }) => (rule.hostname === "*" ? listener.hostname : rule.hostname);

/** @param {View} view */
export const isFiltered = ({ namespace, search, problems, changed }) =>
  Boolean(namespace || search.trim() || problems || changed);

/**
 * Leaves out the rules that nobody has written, and the listeners that have only those.
 * @param {Graph} graph
 * @param {(string | undefined)[]} kept The IDs of nodes that are shown in any case.
 * @returns {Shown}
 */
function withoutGenerated({ gateways, unattached }, kept) {
  const matters = (/** @type {Node} */ node) => kept.includes(node.id) || node.severity || node.replayed?.different;
  const fold = (/** @type {ListenerNode} */ listener) => {
    const rules = listener.rules.filter((node) => !node.rule.isGenerated || matters(node));
    return rules.length > 0 || listener.rules.length === 0 || matters(listener) ? [{ ...listener, rules }] : [];
  };
  return { gateways: gateways.map((node) => ({ ...node, listeners: node.listeners.flatMap(fold) })), unattached };
}

/**
 * Returns what passes the filters.
 * @param {Graph} graph
 * @param {View} view
 * @param {string} [pinned] The ID of a rule that is shown in any case.
 * @returns {Shown}
 */
export function applyFilters(graph, view, pinned) {
  if (!isFiltered(view)) return view.generated || !graph.hasGenerated ? graph : withoutGenerated(graph, [pinned, view.select]);
  const search = view.search.trim().toLowerCase();
  /** @type {(node: Node, namespace: string, hostnames: string[], text: string) => boolean} */
  const passes = (node, namespace, hostnames, text) =>
    (!view.namespace || namespace === view.namespace) &&
    (!view.problems || Boolean(node.severity)) &&
    (!view.changed || Boolean(node.isChanged || node.replayed?.different || (node.kind === "gateway" && node.unrouted))) &&
    (`${hostnames.join(" ")} ${text}`.toLowerCase().includes(search) || hostnames.some((it) => it !== "*" && covers(it, search)));
  const keepsRule = (/** @type {RuleNode} */ node) => {
    const { path = "", conditions = "", label, object, backends } = node.rule;
    const targets = backends.map(({ backend, reply }) => backend ?? reply?.because);
    const text = `${hostnameOf(node)}${splitOnce(path, " ")[1]} ${conditions} ${label} ${object} ${targets.join(" ")}`;
    return node.id === pinned || passes(node, namespaceOf(node.rule), [hostnameOf(node)], text);
  };
  const gateways = graph.gateways.flatMap((node) => {
    const [namespace] = splitOnce(node.gateway.name, "/");
    const listeners = node.listeners
      .map((it) => ({ ...it, rules: it.rules.filter(keepsRule) }))
      .filter((it) => it.rules.length > 0 || (!view.namespace && passes(it, namespace, [it.listener.hostname], "")));
    return listeners.length > 0 || passes(node, namespace, [], node.gateway.name) ? [{ ...node, listeners }] : [];
  });
  const unattached = graph.unattached.filter((it) => passes(it, it.unattached.namespace, it.unattached.hostnames, it.object));
  return { gateways, unattached };
}

/**
 * Returns the ID that shows an object best: its rule if a problem names one, else the object as a whole.
 * @param {Graph} graph
 * @param {Problem} issue
 * @param {string} object
 */
export function locate(graph, issue, object) {
  const all = [...graph.nodes.values()].filter((node) => node.object === object);
  const rules = all.filter((node) => node.kind === "rule" && graph.issuesOfRule(node.rule).includes(issue));
  const listener = all.find((node) => node.kind === "listener" && isAboutListener(issue, node.listener));
  const whole = all.find((node) => node.kind === "gateway" || node.kind === "backend");
  return (rules.find((node) => node.severity === issue.severity) ?? rules[0] ?? listener ?? whole)?.id ?? objectId(object);
}
