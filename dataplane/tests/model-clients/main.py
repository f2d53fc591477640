"""Checks the guide for model servers with the client libraries of OpenAI and Anthropic. `run` starts it."""

import sys
import tempfile
import threading
import unittest
from pathlib import Path

import anthropic
import openai
from rigs import serving
from server import WORDS, Server

KEY = "replace-with-a-random-key-1"
# A Service with a BackendPolicy, and an InferencePool.
MODELS = {"Qwen/Qwen3-8B": "ai/qwen", "meta-llama/Llama-3.1-8B-Instruct": "InferencePool/ai/llama"}
QWEN = next(iter(MODELS))


def say(text):
    return [{"role": "user", "content": text}]


class Clients(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        blocks = [block.removeprefix("yaml\n") for block in GUIDE.read_text().split("```") if block.startswith("yaml\napi")]
        manifests = Path(cls.enterClassContext(tempfile.TemporaryDirectory()), "guide.yaml")
        manifests.write_text("---\n".join(blocks))
        cls.servers = {model: [cls.enterClassContext(Server()) for _ in range(3)] for model in MODELS}
        backends = []
        for model, servers in cls.servers.items():
            for server in servers:
                threading.Thread(target=server.serve_forever, daemon=True).start()
                cls.addClassCleanup(server.shutdown)
                backends.append(f"--backend={MODELS[model]}=http://127.0.0.1:{server.server_port}")
        address = cls.enterClassContext(serving(POSTERN, "-f", manifests, *backends))
        cls.openai = openai.OpenAI(base_url=f"http://{address}/v1", api_key=KEY, max_retries=0, timeout=10)
        cls.anthropic = anthropic.Anthropic(base_url=f"http://{address}", api_key=KEY, max_retries=0, timeout=10)

    def server(self, model, name):
        return next(server for server in self.servers[model] if str(server.server_port) == name)

    def test_conversations_stay_on_their_servers(self):
        for model in MODELS:
            for ask in (self.openai.chat.completions.create, self.anthropic.messages.create):
                conversations, names = [say(f"{ask} {topic} é" * 200) for topic in range(3)], []
                for _ in range(3):
                    names.append([ask(model=model, max_tokens=9, messages=messages).id for messages in conversations])
                    conversations = [[*it, {"role": "assistant", "content": "Yes."}, *say("Why? " * 99)] for it in conversations]
                self.assertEqual(names, [names[0]] * 3)
                self.assertGreater(len(set(names[0])), 1)
                self.assertNotIn(KEY, "".join(self.server(model, names[0][0]).headers))

    def test_streams_pass_word_by_word(self):
        for model in MODELS:
            words = []
            for chunk in self.openai.chat.completions.create(model=model, messages=say("hello"), stream=True):
                words.append(chunk.choices[0].delta.content)
                self.server(model, chunk.id).seen.release()
            with self.anthropic.messages.stream(model=model, max_tokens=9, messages=say("hello")) as stream:
                for word in stream.text_stream:
                    words.append(word)
                    self.server(model, stream.current_message_snapshot.id).seen.release()
            self.assertEqual(words, WORDS * 2)

    def test_client_that_leaves_cancels_its_request(self):
        for library, ask in ((openai, self.openai.chat.completions.create), (anthropic, self.anthropic.messages.create)):
            ask(model=QWEN, max_tokens=9, messages=say("wait"), stream=True).close()
            with self.assertRaises(library.APITimeoutError):
                ask(model=QWEN, max_tokens=9, messages=say("wait"), timeout=0.5)
            cancelled = [it.cancelled.acquire(timeout=0.5) for it in self.servers[QWEN] for _ in range(2)]
            self.assertEqual(sum(cancelled), 2)

    def test_refusals_are_the_errors_of_the_libraries(self):
        self.assertEqual([model.id for model in self.openai.models.list()], [QWEN])
        with self.assertRaises(openai.AuthenticationError):
            self.openai.with_options(api_key="wrong").chat.completions.create(model=QWEN, messages=say("hello"))
        with self.assertRaises(anthropic.NotFoundError):
            self.anthropic.messages.create(model="other", max_tokens=9, messages=say("hello"))


if __name__ == "__main__":
    POSTERN, GUIDE = sys.argv[1], Path(sys.argv[2])
    unittest.main(argv=sys.argv[:1])
