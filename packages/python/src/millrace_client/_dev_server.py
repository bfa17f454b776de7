"""Finds the `millrace dev` that this user runs in the working directory or above it."""

import json
import os
import re
from pathlib import Path
from typing import NamedTuple

_LOOPBACK = re.compile(r"http://(127(\.\d+){3}|\[::1\]):\d+")


class DevServer(NamedTuple):
    """A running `millrace dev`. Its key is missing while it starts."""

    url: str
    api_key: str | None


def _server_in(folder: Path) -> DevServer | None:
    file = folder / ".millrace/dev.json"
    try:
        stats = file.lstat()
        # A file from another user, or from Git, could send our events to a stranger's server.
        if stats.st_mode & 0o077 or {stats.st_uid, file.parent.lstat().st_uid} != {os.getuid()}:
            return None
        described = json.loads(file.read_bytes())
        # This raises if the command was killed. Another program may have its port by now.
        os.kill(described["pid"], 0)
        url = described["url"]
        return DevServer(url, described.get("apiKey")) if _LOOPBACK.fullmatch(url) else None
    except OSError, ValueError, KeyError, TypeError:
        return None


def find_dev_server(url: str | None) -> DevServer | None:
    """Returns the nearest one. If an address is given, only a server at that address counts."""
    # Windows has no user ids, and its `os.kill` would end the process.
    if os.name != "posix":
        return None
    try:
        here = Path.cwd()
    except OSError:  # A deployment may delete the working directory.
        return None
    wanted = url and url.replace("//localhost:", "//127.0.0.1:")
    found = (_server_in(folder) for folder in (here, *here.parents))
    return next((each for each in found if each and wanted in (None, each.url)), None)
