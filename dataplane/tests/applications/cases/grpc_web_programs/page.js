// Makes the calls with the official gRPC-Web client in both of its formats, and posts the results to the page's server.
const { GrpcWebClientBase, MethodDescriptor, MethodType } = exports;
const gateway = new URLSearchParams(location.search).get("gateway");

function make(client, { method, text, isStream }) {
  return new Promise((resolve) => {
    const [path, messages, metadata] = [`/test.Texts/${method}`, [], { "x-user": "ada" }];
    const encode = (it) => new TextEncoder().encode(it.text);
    const decode = (bytes) => ({ text: new TextDecoder().decode(bytes) });
    const type = isStream ? MethodType.SERVER_STREAMING : MethodType.UNARY;
    const descriptor = new MethodDescriptor(path, type, Object, Object, encode, decode);
    const call = client.serverStreaming(gateway + path, { text }, metadata, descriptor);
    const end = (code, details, trailers) => resolve({ method, messages, code, details, echo: trailers?.["x-echo"] ?? null });
    call.on("data", (it) => messages.push(it.text));
    call.on("error", (error) => end(error.code, error.message, error.metadata));
    call.on("status", (status) => status.code || end(0, "", status.metadata));
  });
}

async function callAll() {
  const results = {};
  for (const format of ["text", "binary"]) {
    const client = new GrpcWebClientBase({ format });
    results[format] = await Promise.all(module.exports.map((call) => make(client, call)));
  }
  return results;
}

callAll()
  .catch((error) => ({ error: String(error) }))
  .then((results) => fetch("/results", { method: "POST", body: JSON.stringify(results) }));
