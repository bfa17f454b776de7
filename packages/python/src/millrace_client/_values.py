"""Carries a value through JSON so that it arrives as its annotation says, or refuses it."""

import dataclasses
import inspect
import typing
from annotationlib import Format
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import cache, partial
from typing import Any

from ._errors import ArgumentError
from ._json import decode, depth_of, encode, plain

_SHOWN_FAULTS = 3
# pydantic reads no deeper, and `_changed_path` recurses for each level.
_MAX_VALUE_DEPTH = 200


def function_of(handler: Any) -> Any:
    """The function behind decorators, a `partial` or a callable object."""
    handler = inspect.unwrap(handler)
    if isinstance(handler, partial):
        return function_of(handler.func)
    return handler if inspect.isroutine(handler) else inspect.unwrap(handler.__call__)


def name_of(handler: object) -> str:
    """The name of a function in error messages."""
    return str(function_of(handler).__qualname__)


def signature_of(function: Callable[..., object]) -> inspect.Signature:
    """Leaves the annotations unresolved, because some may not exist at run time."""
    return inspect.signature(function, annotation_format=Format.FORWARDREF)


def resolve(annotation: object, function: Callable[..., object]) -> Any:
    """The type that one of a function's annotations names. Raises ArgumentError."""
    if annotation is inspect.Parameter.empty:
        return Any

    def only_one() -> None: ...

    only_one.__annotations__ = {"it": annotation}
    try:
        names = function_of(function).__globals__
        return typing.get_type_hints(only_one, names, include_extras=True)["it"]
    except NameError as error:
        message = f"The annotation of {name_of(function)} needs top-level names: {error}."
        raise ArgumentError("CLIENT.ARGUMENT_INVALID", message) from error


def _parts_of(value: Any) -> Mapping[Any, object] | None:
    if isinstance(value, Mapping):
        return value
    if isinstance(value, list | tuple):
        return dict(enumerate(value))
    if hasattr(value, "model_dump"):
        return dict(value)
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    return None


def _changed_path(sent: Any, arrived: Any) -> list[str] | None:
    """The path of the first part that has not arrived as it was sent, or None."""
    ours, theirs = _parts_of(sent), _parts_of(arrived)
    if ours is None or theirs is None:
        # NumPy's arrays compare element by element.
        return None if (sent.tolist() if hasattr(sent, "tolist") else sent) == arrived else []
    # A union can read one class as another, and Django's QueryDict shows one value of several.
    is_plain = isinstance(sent, Mapping | list | tuple) and not hasattr(sent, "getlist")
    if not (is_plain or isinstance(arrived, type(sent))):
        return []
    for name, part in ours.items():
        path = _changed_path(part, theirs[name]) if name in theirs else []
        if path is not None:
            return [str(name), *path]
    return None


class Codec:
    """Writes and reads the values of one annotation. Its errors quote no value.

    Raises:
        ArgumentError: pydantic does not know the type.
    """

    def __init__(self, annotation: Any) -> None:
        self._adapter: Any = None
        if annotation in (Any, object):
            return
        import pydantic

        try:
            self._adapter = pydantic.TypeAdapter(annotation)
        except pydantic.PydanticUserError as error:
            message = f"JSON cannot carry {annotation}. {error.message.splitlines()[0]}"
            raise ArgumentError("CLIENT.ARGUMENT_INVALID", message) from error

    def write(self, value: object) -> Any:
        """Returns a value for JSON. Raises ValueError unless `read` makes the same of it again."""
        if self._adapter is None:
            text = encode(value)
        else:
            options = {"by_alias": True, "round_trip": True, "warnings": False, "fallback": plain}
            try:
                text = encode(self._adapter.dump_python(value, mode="json", **options))
            except Exception as error:  # A model's own serializer may raise anything.
                raise ValueError(str(error)) from error
        if depth_of(text) > _MAX_VALUE_DEPTH:
            raise ValueError(f"it is nested deeper than {_MAX_VALUE_DEPTH} levels")
        written = decode(text)
        if (path := _changed_path(value, self.read(written))) is None:
            return written
        raise ValueError(
            f"{'.'.join(path) or 'the value'} would arrive changed. JSON keeps a type only with "
            "its annotation, and no secret, excluded field or alias that is only for writing"
        )

    def read(self, data: object) -> Any:
        """Returns parsed JSON, or a payload of bytes, as the annotation says. Raises ValueError."""
        if self._adapter is None:
            return data
        from pydantic import ValidationError

        try:
            if not isinstance(data, bytes):
                # As JSON, so that a strict model accepts text for a date or a UUID.
                return self._adapter.validate_json(encode(data))
            try:
                return self._adapter.validate_python(data, strict=True)
            except ValidationError:
                return self._adapter.validate_json(data)
        except ValidationError as error:
            # The error's own text quotes the payload, which those who read failures may not see.
            faults = [
                ": ".join(filter(None, (".".join(map(str, fault["loc"])), fault["msg"])))
                for fault in error.errors()[:_SHOWN_FAULTS]
            ]
            raise ValueError(f"it does not fit {error.title}: {'; '.join(faults)}") from None


_codec_of: Callable[[type], Codec] = cache(Codec)


def write_model(model: Any) -> object:
    """A model for JSON. Raises ValueError if a reader of the same model would get it changed."""
    codec = _codec_of(type(model))
    checked = codec.write(model)
    # Only this form has the computed fields, but a model may refuse to read it.
    whole = model.model_dump(mode="json", by_alias=True, warnings=False, fallback=plain)
    if whole != checked:
        with suppress(ValueError):
            if _changed_path(model, codec.read(whole)) is None:
                return whole
    return checked
