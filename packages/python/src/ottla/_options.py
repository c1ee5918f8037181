"""Checks the options of a broker, because no type checker sees those of a marker."""

import os
from collections.abc import Callable, Iterable, Mapping, Set
from typing import Any, get_args

from ._security import SignIn

# Text from an environment variable.
_TRUE = ("true", "yes", "on", "1")
_FALSE = ("false", "no", "off", "0", "none")
_WAYS = get_args(SignIn.__value__)


def _is_switch(value: object) -> bool:
    """Whether Python's truth value of it is what it says."""
    return value.lower() in (*_TRUE, "") if isinstance(value, str) else value in (None, False, True)


def _is_count(value: object) -> bool:
    return str(value).isdigit()


def _is_path(value: object) -> bool:
    return isinstance(value, str | os.PathLike)


def _is_list(value: object) -> bool:
    return isinstance(value, Iterable) and not isinstance(value, str | bytes | Mapping)


def _is_config(value: object) -> bool:
    if isinstance(value, list | tuple):
        return all(map(_is_config, value))
    return value is not None and not isinstance(value, bytes | Mapping | Set) and not callable(value)


def _is_store(value: object) -> bool:
    return isinstance(value, bool) or (_is_path(value) and str(value).lower() not in (*_TRUE, *_FALSE, ""))


OPTIONS: Mapping[str, tuple[str, Callable[[Any], bool]]] = {
    "topics": ("a list of names or Topics", _is_list),
    "brokers": ("a number", lambda it: it is None or _is_count(it)),
    "controllers": ("a number", lambda it: it is None or _is_count(it)),
    "config": (
        "a dictionary of text, numbers, booleans and lists",
        lambda it: not it or (isinstance(it, Mapping) and all(map(_is_config, it.values()))),
    ),
    "contents": ("a path or a list of paths", lambda it: _is_path(it) or _is_list(it)),
    "schema_registry": ("True or False", _is_switch),
    "proxy": ("True or False", _is_switch),
    "security": (f"True, False or one of {', '.join(_WAYS)}", lambda it: it in _WAYS or _is_switch(it)),
    "remote_storage": ("True, False, a folder or s3://bucket/prefix", _is_store),
    "release": ('text such as "2.8"', lambda it: it is None or isinstance(it, str) or str(it)[:1].isdigit()),
    "strict": ("True or False", _is_switch),
    "turbulence": ('a number or "random"', lambda it: it in (None, "random") or _is_count(it)),
    "port": ("a number", _is_count),
    "data_dir": ("a path", lambda it: it is None or _is_path(it)),
    "flags": ("a list of text", lambda it: it == "" or _is_list(it)),
}


def check_options(options: object) -> None:
    if not isinstance(options, Mapping):
        raise TypeError(f"the options of ottla must be a dictionary, not {options!r}")
    for name, value in options.items():
        if name not in OPTIONS:
            raise TypeError(f"ottla has no option {name}, only {', '.join(OPTIONS)}")
        expected, fits = OPTIONS[name]
        if not fits(value):
            raise TypeError(f"the option {name} must be {expected}, not {value!r}")
