name: Bug report
description: Something does not work as documented
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Report vulnerabilities privately, as SECURITY.md describes. Remove passwords and `distlock.txn.secret` from what you paste.
  - type: textarea
    id: behavior
    attributes:
      label: What happened, and what did you expect?
      description: Mention it if a lock had two holders, or if a transaction committed only partly.
    validations:
      required: true
  - type: textarea
    id: reproduction
    attributes:
      label: How to reproduce it
      description: The annotated method and its caller, or a small project. For a failed simulation, the test and its seed.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: distlock, Spring Boot, the JDK, and the servers, drivers and connection pools involved.
    validations:
      required: true
  - type: textarea
    id: configuration
    attributes:
      label: Configuration
      description: The `distlock.*` properties of each service involved.
      render: yaml
  - type: textarea
    id: logs
    attributes:
      label: Logs
      description: Warnings, stack traces, and the response of `/actuator/locks` or `/actuator/transactions`.
      render: text
