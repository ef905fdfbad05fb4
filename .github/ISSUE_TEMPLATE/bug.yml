name: Bug
description: Report something that does not work as documented.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Everything in this form is public. Remove passwords, keys and private host names.
        Report a vulnerability privately instead: open the **Security** tab, and choose **Report a vulnerability**.
  - type: textarea
    id: behavior
    attributes:
      label: What happened, and what did you expect?
    validations: { required: true }
  - type: textarea
    id: steps
    attributes:
      label: How can we reproduce it?
      description: A test with `@BatonTest` helps most. For a simulator failure, include the command from its report.
    validations: { required: true }
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The versions of Baton, Java, the server, and Spring Boot if you use it.
      placeholder: Baton 0.1.0, Java 25, Apache ZooKeeper 3.9.5
    validations: { required: true }
  - type: textarea
    id: doctor
    attributes:
      label: Output of `baton doctor`
      description: |
        Run `baton doctor --connect HOST:PORT`. If a server does not start, run `baton doctor /path/to/zoo.cfg` on its machine.
        The archive and the image of each release contain `baton`. If the bug needs no server, write "no server".
      render: text
    validations: { required: true }
  - type: textarea
    id: log
    attributes:
      label: Log
      description: Add the client and server log lines from the time of the failure, with the full stack trace.
      render: text
