name: Feature request
description: Describe something that you cannot yet do with MISO
labels: [enhancement]
body:
  - type: textarea
    id: need
    attributes:
      label: What do you want to do?
      description: Describe your use case rather than a particular solution.
    validations:
      required: true
  - type: textarea
    id: today
    attributes:
      label: How do you do it today?
