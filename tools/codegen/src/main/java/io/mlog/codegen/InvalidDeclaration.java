package io.mlog.codegen;

import javax.lang.model.element.Element;

/** A declaration for which no codec can be generated. The compiler reports it as an error. */
final class InvalidDeclaration extends RuntimeException {
    private final Element element;

    InvalidDeclaration(Element element, String message) {
        super(message);
        this.element = element;
    }

    Element element() {
        return element;
    }
}
