package io.ridgeline.it.release;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.transform.TransformerException;
import javax.xml.transform.TransformerFactory;
import javax.xml.transform.dom.DOMSource;
import javax.xml.transform.stream.StreamResult;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/// A POM or the settings of Maven. Namespaces are ignored.
final class XmlFile {
    private final Document document;

    private XmlFile(InputSource source) throws IOException {
        try {
            document =
                    DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().parse(source);
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(e);
        }
    }

    static XmlFile read(Path file) throws IOException {
        return new XmlFile(new InputSource(file.toUri().toString()));
    }

    static XmlFile of(String xml) throws IOException {
        return new XmlFile(new InputSource(new StringReader(xml)));
    }

    /// {@return the text of each element that an XPath expression selects}
    List<String> texts(String path) {
        return select(path).stream().map(Node::getTextContent).toList();
    }

    /// Appends an element to a child of the root, which is created if it is missing.
    void add(String list, String element) throws IOException {
        List<Node> found = select("/*/" + list);
        Node parent =
                found.isEmpty()
                        ? document.getDocumentElement().appendChild(document.createElement(list))
                        : found.getFirst();
        parent.appendChild(document.importNode(of(element).document.getDocumentElement(), true));
    }

    void write(Path file) throws IOException {
        try {
            TransformerFactory.newDefaultInstance()
                    .newTransformer()
                    .transform(new DOMSource(document), new StreamResult(file.toFile()));
        } catch (TransformerException e) {
            throw new IOException(e);
        }
    }

    private List<Node> select(String path) {
        try {
            NodeList nodes =
                    (NodeList)
                            XPathFactory.newDefaultInstance()
                                    .newXPath()
                                    .evaluate(path, document, XPathConstants.NODESET);
            return IntStream.range(0, nodes.getLength()).mapToObj(nodes::item).toList();
        } catch (XPathExpressionException e) {
            throw new IllegalArgumentException(path, e);
        }
    }
}
