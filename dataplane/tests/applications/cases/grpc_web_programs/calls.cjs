// The calls that both clients make. Messages are plain text, since gRPC does not look into them.
module.exports = [
  { method: "Echo", text: "hello" },
  { method: "Echo", text: "é".repeat(200_000) },
  { method: "Fail", text: "no such thing: 100% ✓" },
  { method: "Missing", text: "" },
  { method: "Count", text: "5", isStream: true },
  { method: "CountAndFail", text: "2", isStream: true },
];
