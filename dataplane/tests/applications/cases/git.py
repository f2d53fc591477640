"""git pushes and clones 1 GiB, over HTTP/2 to the Gateway. The server is git's own, behind nginx."""

import random
import shutil

from stage import expect

FILES, FILE_BYTES = 16, 64 << 20

NGINX = """
daemon off; user root; pid nginx.pid; error_log stderr; events {{}}
http {{
  access_log off; client_max_body_size 0; client_body_temp_path body;
  server {{
    listen 127.0.0.1:{port};
    location / {{
      include /etc/nginx/fastcgi_params;
      fastcgi_pass unix:{folder}/cgi.sock; fastcgi_buffering off; fastcgi_read_timeout 10m; fastcgi_send_timeout 10m;
      fastcgi_param SCRIPT_FILENAME {backend};
      fastcgi_param GIT_PROJECT_ROOT {folder}; fastcgi_param GIT_HTTP_EXPORT_ALL ""; fastcgi_param PATH_INFO $uri;
    }}
  }}
}}
"""


def check(stage):
    def git(*arguments):
        return stage.run("git", *arguments).decode().strip()

    # Random bytes do not compress, so trying would only take time.
    stage.write(
        ".gitconfig",
        f"""
        [user]\nname = test\nemail = test@example.com
        [core]\ncompression = 0\nbigFileThreshold = 1m
        [init]\ndefaultBranch = main
        [http]\nreceivepack = true\nsslCAInfo = {stage.ca}
    """,
    )
    git("init", "source")
    generator = random.Random(1)
    for number in range(FILES):
        (stage.folder / "source" / f"{number}.bin").write_bytes(generator.randbytes(FILE_BYTES))
    git("-C", "source", "add", ".")
    git("-C", "source", "commit", "--message", "Add the files")
    commit = git("-C", "source", "rev-parse", "HEAD")

    port = stage.port()
    configuration = NGINX.format(port=port, folder=stage.folder, backend=f"{git('--exec-path')}/git-http-backend")
    stage.start("fcgiwrap", "fcgiwrap", "-s", f"unix:{stage.folder}/cgi.sock")
    stage.start("nginx", "nginx", "-p", stage.folder, "-c", stage.write("nginx.conf", configuration), port=port)

    def push_and_clone(url):
        git("init", "--bare", "remote.git")
        git("-C", "source", "push", f"{url}/remote.git", "main")
        # git checks the hash of every object that it receives.
        git("clone", "--bare", f"{url}/remote.git", "clone.git")
        sizes = git("-C", "clone.git", "ls-tree", "--format=%(objectsize)", "HEAD").split()
        result = git("-C", "clone.git", "rev-parse", "HEAD"), sum(map(int, sizes))
        for name in ("remote.git", "clone.git"):
            shutil.rmtree(stage.folder / name)
        return result

    direct = push_and_clone(f"http://127.0.0.1:{port}")
    expect("the commit and size of the clone, without the proxy", direct, (commit, FILES * FILE_BYTES))
    expect("the commit and size of the clone", push_and_clone(f"https://localhost:{stage.serve_https(port)}"), direct)
    return f"pushed and cloned {direct[1] >> 20} MiB"
