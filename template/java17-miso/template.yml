language: java17-miso
welcome_message: |
  The handler's constructor receives the function's Stateful Object. All instances of the function, on all
  machines, share its counters, sets, registers, flags and maps.
