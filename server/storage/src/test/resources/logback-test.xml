<!-- The tests make disks fail on purpose, thousands of times; what they claim they assert. -->
<configuration>
  <root level="OFF"/>
</configuration>
