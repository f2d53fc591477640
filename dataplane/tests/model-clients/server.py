"""A stand-in for a model server, which speaks enough of OpenAI's and Anthropic's APIs for their client libraries."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

WORDS = ["one ", "two ", "three"]
Json = dict[str, Any]


class Server(ThreadingHTTPServer):
    """Answers with its port as the ID. It sends each word of a stream only after the client has seen the one before."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.seen = threading.Semaphore(0)
        self.cancelled = threading.Semaphore(0)
        self.headers: list[str] = []


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Server

    def do_GET(self) -> None:
        self.whole({"object": "list", "data": [{"id": "Qwen/Qwen3-8B", "object": "model"}]})

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["content-length"])))
        self.server.headers.append(str(self.headers))
        name, text = str(self.server.server_port), "".join(WORDS)
        is_anthropic = self.path.startswith("/v1/messages")
        usage = {"input_tokens": 1, "output_tokens": 3}
        message = {"id": name, "type": "message", "role": "assistant", "model": request["model"], "usage": usage}
        if request["messages"][-1]["content"] == "wait":
            if request.get("stream"):
                self.begin()
            self.await_close()
        elif request.get("stream"):
            self.stream(anthropic_events(message) if is_anthropic else openai_events(name))
        elif is_anthropic:
            self.whole(message | {"content": [{"type": "text", "text": text}]})
        else:
            self.whole({"id": name, "choices": [{"index": 0, "message": {"role": "assistant", "content": text}}]})

    def whole(self, response: Json) -> None:
        body = json.dumps(response).encode()
        self.send_response(200)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def begin(self) -> None:
        self.send_response(200)
        self.send_header("content-type", "text/event-stream")
        self.send_header("transfer-encoding", "chunked")
        self.end_headers()

    def stream(self, events: list[str]) -> None:
        self.begin()
        for event in events:
            self.wfile.write(f"{len(event) + 2:x}\r\n{event}\n\n\r\n".encode())
            if any(f'"{word}"' in event for word in WORDS) and not self.server.seen.acquire(timeout=5):
                raise TimeoutError("the client has not got a word")
        self.wfile.write(b"0\r\n\r\n")

    def await_close(self) -> None:
        self.close_connection = True
        try:
            self.rfile.read(1)
        finally:
            self.server.cancelled.release()

    def log_message(self, *_: object) -> None:
        pass


def openai_events(name: str) -> list[str]:
    chunks = [{"id": name, "choices": [{"index": 0, "delta": {"content": word}}]} for word in WORDS]
    return [f"data: {json.dumps(chunk)}" for chunk in chunks] + ["data: [DONE]"]


def anthropic_events(message: Json) -> list[str]:
    events: list[Json] = [
        {"type": "message_start", "message": message | {"content": []}},
        {"type": "content_block_start", "index": 0, "content_block": {"type": "text", "text": ""}},
        *({"type": "content_block_delta", "index": 0, "delta": {"type": "text_delta", "text": word}} for word in WORDS),
        {"type": "content_block_stop", "index": 0},
        {"type": "message_stop"},
    ]
    return [f"event: {event['type']}\ndata: {json.dumps(event)}" for event in events]
