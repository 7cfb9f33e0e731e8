# yaml-language-server: $schema=../schema.json
description: Each trial draws a different mix of faults. A dead peer must be suspected, and a live one trusted again afterwards.
hint: A subject that never recovers has a bug. If it is only slow by design, set chaos.detection or chaos.recovery in a scenario of your own.
chaos: {}
trials: 100
