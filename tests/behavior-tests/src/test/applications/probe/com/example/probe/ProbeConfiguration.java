package com.example.probe;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/** Observes an application from inside, without using a class of distlock. */
@AutoConfiguration
@Import({RequestValve.class, ExceptionTypes.class, ProbeController.class, Phases.class, Shutdown.class})
class ProbeConfiguration {}
