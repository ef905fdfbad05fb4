name: Question
description: The documentation does not say how to do something.
labels: [question]
body:
  - type: textarea
    id: question
    attributes:
      label: What do you want to do, and what have you tried?
      description: List the pages where you looked for the answer.
    validations: { required: true }
  - type: textarea
    id: doctor
    attributes:
      label: Output of `baton doctor`
      description: If you ask about your servers, run `baton doctor --connect HOST:PORT`. Remove private host names.
      render: text
