<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="seedquake" tests="1" failures="0" errors="0" time="23.856">
  <testsuite name="scenarios/example-valid.yaml" file="scenarios/example-valid.yaml" tests="1" failures="0" errors="0" time="23.856" skipped="0">
    <properties>
      <property name="description" value="three ABD servers, one of which crashes"/>
      <property name="verdict" value="as expected"/>
      <property name="seed" value="1"/>
      <property name="runs" value="20"/>
      <property name="digest" value="b7a5e019a08df540"/>
    </properties>
    <testcase name="example-valid" classname="seedquake.abd-register" time="23.856"/>
  </testsuite>
</testsuites>
