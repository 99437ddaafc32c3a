name: Feature request
description: Suggest a capability or an improvement to the documentation
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: What are you trying to do?
      description: Describe the application, and what distlock lacks for it.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: Proposal
      description: The code or configuration that you would like to write, and your current workaround.
