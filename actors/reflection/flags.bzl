"""The options of a target whose sources include actors/reflect.h."""

REFLECTION_COPTS = [
    "-std=c++26",
    "-freflection",
]
