// Express with express-session. No line names a Cache-Control: Express adds `public, max-age=0` to files by itself.
const express = require("express");
const session = require("express-session");

const app = express();
app.use("/assets", express.static("assets", { maxAge: "1d" }));
app.use(session({ secret: "a secret of the test", resave: false, saveUninitialized: false }));
app.use((request, response, next) => {
  if (request.session.user) response.set("X-CSRF-Token", `token of ${request.session.user}`);
  next();
});
app.use("/static", express.static("static"));

app.get("/login", (_request, response) => response.send("form"));
app.post("/login", express.urlencoded(), (request, response) => {
  request.session.user = request.body.username;
  response.redirect("/me");
});
app.use("/me", (request, response, next) => (request.session.user ? next() : response.redirect("/login")));
app.get("/me", (request, response) => response.send(`hello ${request.session.user}`));
app.get("/me/download", (request, response) => response.download(`keys/${request.session.user}.txt`, "key.txt"));
app.get("/me/report", (request, response) => response.sendFile(`${request.session.user}.txt`, { root: "keys" }));
app.listen(Number(process.argv[2]), "127.0.0.1");
