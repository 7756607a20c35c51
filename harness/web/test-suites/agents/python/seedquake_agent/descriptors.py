"""Inspects the open files of the process, and separates those of a fork from its parent's."""

import os
from _socket import AF_UNIX, SO_TYPE, SOCK_STREAM, SOL_SOCKET, getdefaulttimeout, socket, socketpair
from fcntl import F_GETFL, fcntl
from os import close, dup2, fstat, listdir, lseek, pread, readlink
from os import open as open_descriptor
from stat import S_ISCHR, S_ISDIR, S_ISREG, S_ISSOCK

_folder = "/proc/self/fd" if os.path.isdir("/proc/self/fd") else "/dev/fd"


def _open_descriptors():
    for name in listdir(_folder):
        try:
            yield int(name), fstat(int(name)).st_mode
        except OSError:
            # The descriptor of the listing itself.
            continue


def peer_of(descriptor):
    """The address at the other end of a stream socket. None for a listener, a socket pair, or a datagram socket."""
    # With a default timeout, wrapping a descriptor makes it non-blocking.
    was_blocking = os.get_blocking(descriptor)
    view = socket(fileno=descriptor)
    try:
        if view.getsockopt(SOL_SOCKET, SO_TYPE) != SOCK_STREAM:
            return None
        peer = view.getpeername()
        return (os.fsdecode(peer) or None) if view.family == AF_UNIX else peer
    except OSError:
        return None
    finally:
        view.detach()
        if getdefaulttimeout() is not None:
            os.set_blocking(descriptor, was_blocking)


def peers():
    found = (peer_of(descriptor) for descriptor, mode in _open_descriptors() if S_ISSOCK(mode))
    return [peer for peer in found if peer is not None]


def sqlite_files():
    """The paths of the open files that begin like an SQLite database. A path is empty where the system does not tell it."""
    paths = []
    for descriptor, mode in _open_descriptors():
        try:
            if S_ISREG(mode) and pread(descriptor, 16, 0) == b"SQLite format 3\0":
                paths.append(readlink(f"{_folder}/{descriptor}") if _folder.startswith("/proc") else "")
        except OSError:
            # It is open for writing only.
            continue
    return paths


def detach_from_parent(kept):
    """Replaces every descriptor but `kept`, so that nothing in this fork can use a connection of the test, or move or write its files.

    Closing them would free their numbers, and the objects that hold those would then use some other file.
    """
    inherited = [(descriptor, mode) for descriptor, mode in _open_descriptors() if descriptor != kept]
    dead, other = socketpair()
    other.close()
    null = open_descriptor(os.devnull, os.O_RDWR)
    for descriptor, mode in inherited:
        if descriptor <= 2:
            dup2(null, descriptor)
        elif S_ISSOCK(mode):
            dup2(dead.fileno(), descriptor)
        elif not (S_ISDIR(mode) or S_ISCHR(mode) or (S_ISREG(mode) and _reopen(descriptor))):
            dup2(null, descriptor)
    dead.close()
    close(null)


def _reopen(descriptor):
    """Gives a file that is only read a position of its own."""
    if fcntl(descriptor, F_GETFL) & os.O_ACCMODE != os.O_RDONLY or not _folder.startswith("/proc"):
        return False
    try:
        own = open_descriptor(f"{_folder}/{descriptor}", os.O_RDONLY)
        lseek(own, lseek(descriptor, 0, os.SEEK_CUR), os.SEEK_SET)
    except OSError:
        return False
    dup2(own, descriptor)
    close(own)
    return True
