"""What several test files need."""

import json
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import urllib3

from millrace_client import Millrace, Queue
from millrace_client._queue import JobInfo, JobRef
from millrace_client.pytest_plugin import MillraceServer

Answer = tuple[int, object]
Run = Callable[..., subprocess.Popen[bytes]]


def eventually[T](ask: Callable[[], T | None]) -> T:
    """Asks until the answer is true, and returns it."""
    deadline = time.monotonic() + 60
    while not (answer := ask()):
        assert time.monotonic() < deadline, "The condition has not come true."
        time.sleep(0.03)
    return answer


def until(queue: Queue, job: JobRef, state: str) -> JobInfo:
    return eventually(lambda: info if (info := queue.get(job)) and info.state == state else None)


def events_of(millrace: Millrace, topic: str) -> list[dict[str, Any]]:
    """All events of a topic, each partition's in order."""
    query, headers = {"from": "earliest", "to": "latest"}, {"accept": "application/x-ndjson"}
    text = millrace.request("GET", f"/v1/topics/{topic}/events", query=query, headers=headers)
    return [line["event"] for line in map(json.loads, text.splitlines()) if "event" in line]


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


class Proxy:
    """Passes requests on to Millrace, unless `intercept` has an answer of its own."""

    def __init__(self, behind: MillraceServer) -> None:
        self.requests: list[tuple[str, Any]] = []
        self.intercept: Callable[[str, Any], Answer | None] = lambda route, body: None
        proxy, pool = self, urllib3.PoolManager(maxsize=64)

        class Handler(BaseHTTPRequestHandler):
            def answer(self) -> None:
                sent = self.rfile.read(int(self.headers.get("content-length", 0)))
                request = self.path.split("?")[0].split("/")[-1], json.loads(sent or "null")
                proxy.requests.append(request)
                if own := proxy.intercept(*request):
                    status, body = own[0], json.dumps(own[1]).encode()
                else:
                    url, headers = behind.url + self.path, dict(self.headers)
                    real = pool.request(self.command, url, body=sent or None, headers=headers)
                    status, body = real.status, real.data
                self.send_response(status)
                self.send_header("content-type", "application/json")
                self.end_headers()
                self.wfile.write(body)

            do_GET = do_POST = do_PUT = answer

            def log_message(self, *_: object) -> None:
                pass

        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self._server.serve_forever, args=(0.02,), daemon=True).start()
        self.client = Millrace(f"http://127.0.0.1:{self._server.server_port}", behind.api_key)

    def bodies(self, route: str) -> list[Any]:
        return [body for each, body in self.requests if each == route]

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()
