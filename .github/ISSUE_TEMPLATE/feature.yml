name: Feature
description: Baton lacks something that you need.
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: Which problem do you want to solve?
      description: Also describe how you solve it today.
    validations: { required: true }
  - type: textarea
    id: proposal
    attributes:
      label: What do you propose?
      description: Show the code or the command that you would like to write.
  - type: textarea
    id: doctor
    attributes:
      label: Output of `baton doctor`
      description: If the problem concerns your servers, run `baton doctor --connect HOST:PORT`. Remove private host names.
      render: text
