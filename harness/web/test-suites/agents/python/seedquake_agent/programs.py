"""Decides which programs may start in a sealed run, and knows whether anything of the tests goes on beside an attempt."""

import os
import re
import sys
from contextlib import contextmanager
from os import fsdecode
from os.path import basename, dirname
from threading import active_count

from . import seal

_agent = dirname(dirname(__file__))
# How many processes this one has started, and how many it had when it last had no child.
_started = 0
_ended = 0
is_own_fork = False


def forget_ended():
    """Called before the agent forks, while all children are those of the tests. Without `waitid`, none is known to have ended."""
    global _ended
    if _started > _ended and hasattr(os, "waitid"):
        try:
            os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)
        except ChildProcessError:
            _ended = _started


def has_workers():
    return _started > _ended or active_count() > 1


@contextmanager
def own_fork():
    """The agent itself starts or ends a fork."""
    global is_own_fork
    is_own_fork = True
    try:
        yield
    finally:
        is_own_fork = False


def note_fork():
    global _started
    _started += not is_own_fork


def _is_python(program):
    from shutil import which

    if program == sys.executable or re.fullmatch(r"python[\d.]*", basename(program)):
        return True
    try:
        with open(which(program) or program, "rb") as script:
            return re.match(rb"#!.*[/ ]python[\d.]*\s", script.read(200)) is not None
    except OSError:
        return False


def _has_agent(words, env):
    if "SEEDQUAKE_RACE" not in env:
        return False
    if basename(words[0]) == "node":
        return "race-agent" in env.get("NODE_OPTIONS", "")
    return _is_python(words[0]) and _agent in env.get("PYTHONPATH", "") and not re.match(r"-\w*[IES]", "".join(words[1:2]))


def admit(program, arguments, env):
    """Raises OSError if the program may not start. Without `arguments`, it is a command for the shell.

    One without an agent never starts, not even before the first test, because its teardown would be blocked.
    """
    global _started
    if not seal.folder:
        return
    words = ["sh", "-c", fsdecode(program)] if arguments is None else [fsdecode(program), *map(fsdecode, list(arguments)[1:])]
    env = {fsdecode(name): fsdecode(value) for name, value in (os.environ if env is None else env).items()}
    if basename(words[0]) in ("sh", "bash") and words[1:2] == ["-c"]:
        words = _words_in(words[-1], env) or words
    line = " ".join([basename(words[0]), *words[1:], *(f"{name}={value}" for name, value in env.items() if name.startswith("PG"))])
    if re.search(seal.options["allowed"], re.sub(r"\s", " ", line)):
        return
    _started += 1
    if seal.is_whole_run and not _has_agent(words, env):
        seal.block(f"the program {basename(words[0])}")


def _words_in(line, env):
    """The words of a line for the shell. None unless it is one plain command."""
    from shlex import split

    if re.search(r"[;&|<>()`\n\\'\"]", re.sub(r"""'[^']*'|"(?:[^"\\`$]|\$(?!\())*\"""", "", line)):
        return None
    return [re.sub(r"\$\{?(\w+)\}?", lambda found: env.get(found[1], found[0]), word) for word in split(line)]
