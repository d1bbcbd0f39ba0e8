# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The part of the replicated log that a manager keeps in memory."""

from __future__ import annotations

import typing as t


class Entry(t.NamedTuple):
    """A Raft log entry.

    ``kind`` is "noop", "members" (``data`` is a JSON list of member names) or "command" (``data`` is opaque to Raft).
    """

    term: int
    kind: str
    data: bytes


class Log:
    """The in-memory Raft log. Entries up to and including index ``start`` have been compacted away.

    ``start_term`` is the term of the entry at ``start``.
    """

    def __init__(self) -> None:
        self.start = 0
        self.start_term = 0
        self.size = 0  # total bytes of data in the entries
        self._entries: list[Entry] = []

    def __len__(self) -> int:
        return len(self._entries)

    @property
    def last(self) -> int:
        """Index of the last entry."""
        return self.start + len(self._entries)

    @property
    def last_term(self) -> int:
        """Term of the last entry."""
        return self._entries[-1].term if self._entries else self.start_term

    def __getitem__(self, index: int) -> Entry:
        assert index > self.start
        return self._entries[index - self.start - 1]

    def term(self, index: int) -> int | None:
        """Return the term of the entry at ``index``, or None if the entry is not in the log."""
        if index == self.start:
            return self.start_term
        return self[index].term if self.start < index <= self.last else None

    def append(self, entry: Entry) -> None:
        """Add an entry at the end."""
        self._entries.append(entry)
        self.size += len(entry.data)

    def after(self, index: int, max_bytes: int) -> tuple[Entry, ...]:
        """Return the entries after ``index`` that fit into ``max_bytes`` bytes, or one entry if it alone is larger."""
        first = end = index - self.start
        size = 0
        while end < len(self._entries) and (end == first or size + len(self._entries[end].data) <= max_bytes):
            size += len(self._entries[end].data)
            end += 1
        return tuple(self._entries[first:end])

    def truncate(self, index: int) -> None:
        """Truncate the log: remove the entry at ``index`` and all later entries."""
        position = index - self.start - 1
        self.size -= sum(len(entry.data) for entry in self._entries[position:])
        del self._entries[position:]

    def compact(self, index: int) -> None:
        """Compact the log: remove the entries up to and including ``index``, which must be in the log."""
        term = self.term(index)
        assert term is not None
        count = index - self.start
        self.size -= sum(len(entry.data) for entry in self._entries[:count])
        del self._entries[:count]
        self.start, self.start_term = index, term

    def restart(self, index: int, term: int) -> None:
        """Remove all entries, and restart the log from a snapshot whose last entry has this ``index`` and ``term``."""
        self._entries.clear()
        self.start, self.start_term, self.size = index, term, 0
