"""From a learning platform's class list to the files that it imports.

``layouts`` describes each platform's table, ``sheets`` reads one, and ``accounts`` matches submissions with its rows.
``columns`` chooses where the marks go, ``filling`` writes them, ``packing`` zips the feedback, and ``uploads`` runs these steps.
"""
