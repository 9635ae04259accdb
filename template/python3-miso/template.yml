language: python3-miso
welcome_message: |
  context.stateful_object is the function's Stateful Object. All instances of the function, on all
  machines, share its counters, sets, registers, flags and maps.
