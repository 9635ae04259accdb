name: Bug report
description: A node, an SDK or an installation does not behave as documented
labels: [bug]
body:
  - type: markdown
    attributes:
      value: "Report vulnerabilities privately, as described in SECURITY.md."
  - type: textarea
    id: happened
    attributes:
      label: What happened, and what did you expect?
      description: Include the shortest steps that reproduce the problem.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The release number or commit hash.
    validations:
      required: true
  - type: dropdown
    id: installation
    attributes:
      label: How does the node run?
      options:
        - Debian package
        - Archive
        - Container image
        - Kubernetes
        - Embedded in a function
        - Checkout
    validations:
      required: true
  - type: textarea
    id: log
    attributes:
      label: Log and status
      description: Paste the node's log from around that time and the output of `miso status`. Both contain the names of your functions and nodes.
      render: text
