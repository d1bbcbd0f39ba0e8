"""The simulator's message types follow the schema."""

import message_stubs


def test_the_stubs_are_up_to_date():
    assert message_stubs.FILE.read_text(encoding="utf-8") == message_stubs.content()
