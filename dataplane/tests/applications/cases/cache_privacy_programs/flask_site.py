"""Flask with its sessions in cookies, its folder `static`, and `send_file`."""

from flask import Flask, redirect, request, send_file, send_from_directory, session

app = Flask(__name__)
app.secret_key = "a secret of the test"


@app.before_request
def require_login():
    return redirect("/login") if request.path.startswith("/me") and "user" not in session else None


@app.after_request
def add_token(response):
    if request.endpoint != "asset" and "user" in session:
        response.headers["X-CSRF-Token"] = f"token of {session['user']}"
    return response


@app.route("/login", methods=["GET", "POST"])
def login():
    if request.method == "GET":
        return "form"
    session["user"] = request.form["username"]
    return redirect("/me")


@app.get("/me")
def me():
    return f"hello {session['user']}"


@app.get("/me/download")
def download():
    return send_from_directory("keys", f"{session['user']}.txt", as_attachment=True)


@app.get("/me/report")
def report():
    return send_file(f"keys/{session['user']}.txt", max_age=0)


@app.get("/assets/<name>")
def asset(name):
    return send_from_directory("assets", name, max_age=86400)
