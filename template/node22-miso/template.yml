language: node22-miso
welcome_message: |
  context.statefulObject is the function's Stateful Object. All instances of the function, on all
  machines, share its counters, sets, registers, flags and maps.
