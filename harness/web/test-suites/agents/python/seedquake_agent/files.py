"""Without isolation, saves the state of a path before an attempt or a sealed run changes it, so that the supervisor can restore it.

Audit events cover open, os, pathlib, shutil and tempfile. If a path cannot be saved, the change fails.
"""

import os
import re
import sys
from functools import partial
from os import close, fsdecode, fstat, listdir, lstat, read, readlink, urandom, write
from os import open as open_descriptor
from os.path import basename, dirname, join, normpath, realpath, samestat
from stat import S_IMODE, S_ISDIR, S_ISFIFO, S_ISLNK, S_ISREG
from threading import local

from . import seal, sent

_is_unrecorded = re.compile(seal.options.get("unrecorded", "")).search
# The paths that have been saved, each with whether only its length was.
_saved = {}
_thread = local()


def install():
    if not seal.folder:
        return

    def audit(event, args):
        if event in _handlers:
            _unobserved(_handlers[event], *args)

    sys.addaudithook(audit)
    # Unlike a function, a partial object does not become a method where a class holds it.
    os.open = partial(_open)
    os.open.__name__ = "open"
    os.supports_dir_fd.add(os.open)


def forget():
    """Called in a fork, because each attempt is undone by itself."""
    _saved.clear()


def save_database(path):
    """Before native code opens an SQLite database. Raises OSError if the run may write to one that it has not created."""
    if not re.match(r"file:.*[?&]mode=ro\b", path):
        _unobserved(_save_database, realpath(re.sub(r"^file:(?://)?([^?]*).*", r"\1", path)))


def _save_database(path):
    if _is_unrecorded(path):
        return
    found = _stat(path)
    # Another process may use it, and it could then not be restored.
    if found and found.st_size > 0 and not any(one["path"] == path and one["kind"] == "absent" for one in seal.saved_paths()):
        seal.block(f"the SQLite database {path}")
    for ending in ("", "-wal", "-shm", "-journal"):
        _save(path + ending)
    # Only the first entry of a path is restored. This one shows later calls that an empty or removed database has been created again.
    seal.add_to_journal({"kind": "absent", "path": path, "isOfAttempt": False})


def hook_dbm(module):
    """The modules behind shelve open their files in C."""
    open_database = module.open

    def open(path, flag="r", *args):
        for ending in ("", ".db", ".dir", ".pag") if flag[0] != "r" else ():
            _unobserved(_save_content, fsdecode(path) + ending)
        return open_database(path, flag, *args)

    if seal.folder:
        module.open = open


def _unobserved(work, *args):
    """Runs `work` if files are being saved, and ignores the events that it causes itself."""
    if seal.folder and (seal.is_whole_run or sent.is_fork) and not getattr(_thread, "is_saving", False):
        _thread.is_saving = True
        try:
            work(*args)
        finally:
            _thread.is_saving = False


def _open(path, flags, mode=0o777, *, dir_fd=None):
    """The audit event of os.open lacks `dir_fd`."""
    previous, _thread.dir_fd = getattr(_thread, "dir_fd", None), dir_fd
    try:
        return open_descriptor(path, flags, mode, dir_fd=dir_fd)
    finally:
        _thread.dir_fd = previous


def _path_of_folder(descriptor):
    """Looks for each folder in its parent, which works without /proc."""
    own, parent = fstat(descriptor), open_descriptor("..", os.O_RDONLY, dir_fd=descriptor)
    try:
        if samestat(own, fstat(parent)):
            return "/"
        for name in listdir(parent):
            found = _stat(name, parent)
            if found is not None and samestat(own, found):
                return join(_path_of_folder(parent), name)
        raise FileNotFoundError("seedquake could not find the folder of a descriptor")
    finally:
        close(parent)


def _resolved(path, dir_fd=None, follows=False):
    """The absolute path without links in its folders, and with `follows`, also at its end."""
    path = fsdecode(path)
    if dir_fd is not None and dir_fd >= 0 and not path.startswith("/"):
        path = join(_path_of_folder(dir_fd), path)
    path = path.rstrip("/") or "/"
    own = normpath(join(realpath(dirname(path)), basename(path)))
    return realpath(own) if follows and not _is_unrecorded(own) else own


def _stat(path, dir_fd=None):
    try:
        return lstat(path, dir_fd=dir_fd)
    except (FileNotFoundError, NotADirectoryError):
        return None


def _copy(path):
    name = f"copy-{urandom(12).hex()}"
    source = open_descriptor(path, os.O_RDONLY)
    try:
        target = open_descriptor(f"{seal.folder}/{name}", os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        try:
            for data in iter(partial(read, source, 1 << 20), b""):
                while data:
                    data = data[write(target, data) :]
        finally:
            close(target)
    finally:
        close(source)
    return name


def _save(path, only_length=False):
    if _saved.get(path) in (False, only_length) or _is_unrecorded(path):
        return
    found = _stat(path)
    if found is None:
        if _stat(dirname(path)) is None:
            _save(dirname(path))
        state = {"kind": "absent"}
    elif S_ISLNK(found.st_mode):
        state = {"kind": "link", "target": readlink(path)}
    elif S_ISDIR(found.st_mode):
        state = {"kind": "folder", "mode": S_IMODE(found.st_mode)}
    elif not S_ISREG(found.st_mode):
        return
    elif only_length:
        state = {"kind": "length", "size": found.st_size, "mtimeMs": found.st_mtime_ns / 1e6}
    else:
        state = {"kind": "file", "copy": _copy(path), "mode": S_IMODE(found.st_mode), "mtimeMs": found.st_mtime_ns / 1e6}
    if found is not None:
        state["inode"] = str(found.st_ino)
    seal.add_to_journal({**state, "path": path, "isOfAttempt": sent.is_fork})
    _saved[path] = state["kind"] == "length"


def _save_content(path, dir_fd=None, flags=os.O_CREAT):
    """A call that can only fail saves nothing, because what another program does to the path later would be undone in its place."""
    if isinstance(path, int):
        # The descriptor may have been opened for appending.
        for appended in [one for one, is_length in list(_saved.items()) if is_length]:
            _save(appended)
        return
    real = _resolved(path, dir_fd, follows=True)
    found = None if _is_unrecorded(real) else _stat(real)
    if not flags & os.O_CREAT if found is None else flags & os.O_EXCL:
        return
    # The data of a pipe cannot be taken back, and the further names of a file are unknown.
    if found is not None and S_ISFIFO(found.st_mode):
        seal.block(f"the pipe {real}")
    if found is not None and S_ISREG(found.st_mode) and found.st_nlink > 1:
        seal.block(f"the hard link {real}")
    _save(real, flags & (os.O_APPEND | os.O_TRUNC) == os.O_APPEND)


def _save_name(path, dir_fd, must_exist):
    """Before a call that removes a path, or creates one."""
    own = _resolved(path, dir_fd)
    if (_stat(own) is not None) == must_exist:
        _save(own)


def _save_tree(path, to):
    """Before `path` and everything below it is moved to `to`."""
    found = _stat(path)
    if found is None:
        return
    _save(path)
    _save(to)
    if S_ISDIR(found.st_mode):
        for name in listdir(path):
            _save_tree(join(path, name), join(to, name))


def _on_open(path, _mode, flags):
    if flags & (os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC) and not isinstance(path, int):
        _save_content(path, getattr(_thread, "dir_fd", None), flags)


_handlers = {
    "open": _on_open,
    "os.truncate": lambda path, _length: _save_content(path, flags=0),
    "os.chmod": lambda path, _mode, dir_fd: _save_content(path, dir_fd, flags=0),
    "os.utime": lambda path, _times, _ns, dir_fd: _save_content(path, dir_fd, flags=0),
    "os.mkdir": lambda path, _mode, dir_fd: _save_name(path, dir_fd, must_exist=False),
    "os.remove": lambda path, dir_fd: _save_name(path, dir_fd, must_exist=True),
    "os.rmdir": lambda path, dir_fd: _save_name(path, dir_fd, must_exist=True),
    "os.symlink": lambda _target, path, dir_fd: _save_name(path, dir_fd, must_exist=False),
    "os.link": lambda _source, path, _source_dir_fd, dir_fd: _save_name(path, dir_fd, must_exist=False),
    "os.rename": lambda path, to, dir_fd, to_dir_fd: _save_tree(_resolved(path, dir_fd), _resolved(to, to_dir_fd)),
}
