"""Validates EN 16931 invoices with factur-x.

Reads a JSON list of XML documents from standard input, and writes a JSON list with each one's
violated rules and business terms. A document that breaks the XML schema ends the program.
"""

import json
import sys
from importlib import resources

import facturx
from lxml import etree
from saxonche import PySaxonProcessor

# factur-x would send each document to a Saxon server for this check. Its rules run just as well in this process.
SCHEMATRON = resources.files("facturx") / "xsd_and_schematron/facturx-en16931/FACTUR-X_EN16931.xslt"
SVRL = "{http://purl.oclc.org/dsdl/svrl}"


def violations(report: str) -> list[str]:
    """The texts of the errors and warnings in a Schematron report."""
    findings = etree.fromstring(report.encode()).iter(f"{SVRL}failed-assert", f"{SVRL}successful-report")
    return [" ".join(finding.findtext(f"{SVRL}text", "").split()) for finding in findings]


def business_terms(document: str) -> dict[str, str]:
    """The document's business terms as factur-x parses them, after checking it against the schema."""
    terms = facturx.parse_ubl_cii_xml(
        document.encode(), flavor="factur-x", level="en16931", check_xsd=True, check_schematron=False
    )
    buyer_name = {"BT-44": terms["BG-7"]["name"]}
    return {name: str(value) for name, value in terms.items()} | buyer_name


def main() -> None:
    documents = json.load(sys.stdin)
    reports = []
    with PySaxonProcessor(license=False) as saxon:
        rules = saxon.new_xslt30_processor().compile_stylesheet(stylesheet_file=str(SCHEMATRON))
        for document in documents:
            report = rules.transform_to_string(xdm_node=saxon.parse_xml(xml_text=document, encoding="utf-8"))
            reports.append({"violations": violations(report), "terms": business_terms(document)})
    json.dump(reports, sys.stdout)


if __name__ == "__main__":
    main()
