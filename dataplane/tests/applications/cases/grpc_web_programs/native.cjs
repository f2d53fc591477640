// A gRPC server that knows nothing of gRPC-Web, and a gRPC client that prints what the calls return without a proxy.
//
// usage: node native.cjs serve|call PORT
const grpc = require("@grpc/grpc-js");
const calls = require("./calls.cjs");

const [command, port] = process.argv.slice(2);
const address = `127.0.0.1:${port}`;
const [encode, decode] = [(text) => Buffer.from(text), (bytes) => bytes.toString()];

function serve() {
  const server = new grpc.Server();
  const add = (method, type, handler) => server.register(`/test.Texts/${method}`, handler, encode, decode, type);
  const trailers = (call) => {
    const metadata = new grpc.Metadata();
    metadata.set("x-echo", String(call.metadata.get("x-user")));
    return metadata;
  };
  // Lengths that are no multiple of three put padding into the middle of the text form.
  const count = async (call) => {
    for (let number = 1; number <= Number(call.request); number++) {
      call.write("x".repeat(number));
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  };
  add("Echo", "unary", (call, respond) => respond(null, call.request, trailers(call)));
  add("Fail", "unary", (call, respond) => respond({ code: grpc.status.NOT_FOUND, details: call.request }));
  add("Count", "serverStream", (call) => count(call).then(() => call.end(trailers(call))));
  add("CountAndFail", "serverStream", (call) =>
    count(call).then(() => call.emit("error", { code: grpc.status.ABORTED, details: "enough" })),
  );
  server.bindAsync(address, grpc.ServerCredentials.createInsecure(), (error) => {
    if (error) throw error;
  });
}

function make(client, { method, text, isStream }) {
  return new Promise((resolve) => {
    const [path, messages, metadata] = [`/test.Texts/${method}`, [], new grpc.Metadata()];
    metadata.set("x-user", "ada");
    const call = isStream
      ? client.makeServerStreamRequest(path, encode, decode, text, metadata).on("data", (it) => messages.push(it))
      : client.makeUnaryRequest(path, encode, decode, text, metadata, (error, it) => error || messages.push(it));
    call.on("error", () => {});
    call.on("status", ({ code, details, metadata }) =>
      resolve({ method, messages, code, details: code ? details : "", echo: metadata.get("x-echo")[0] ?? null }),
    );
  });
}

async function callAll() {
  const client = new grpc.Client(address, grpc.credentials.createInsecure());
  console.log(JSON.stringify(await Promise.all(calls.map((call) => make(client, call)))));
  client.close();
}

if (command === "serve") serve();
else callAll();
